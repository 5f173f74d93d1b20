package io.pharos.interop.replica;

import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.RegionChanges;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.peer.Lab;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A name server with its controller, and two replicas of {@link Inspector#GROUP} in a region of their own. */
final class SmallRegion {
    final Server nameServer;
    final List<Server> brokers = new ArrayList<>();
    final List<String> grpcEndpoints = new ArrayList<>();

    private final Lab lab;
    private final List<String> prefix;
    private final String host;
    private final Path directory;
    private final String controller;

    /**
     * Starts the name server.
     *
     * @param prefix runs a process on the region's host
     */
    SmallRegion(Lab lab, List<String> prefix, String host, Path directory, String... settings) {
        this.lab = lab;
        this.prefix = prefix;
        this.host = host;
        this.directory = directory;
        controller = newAddress();
        List<String> all = new ArrayList<>(List.of(
                "enableControllerInNamesrv=true",
                "controllerDLegerPeers=n0-" + controller,
                "controllerDLegerSelfId=n0",
                "controllerRaftPortOffset=1"));
        all.addAll(List.of(settings));
        nameServer = new Server(lab, prefix, "nameserver", newAddress(), directory.resolve("nameserver"), all);
    }

    private String newAddress() {
        return host + ":" + TestPorts.reserve();
    }

    /** Starts two brokers with these settings, and this region's controller. Each gets another gRPC port. */
    void startBrokers(List<String> settings) {
        while (brokers.size() < 2) {
            int grpcPort = TestPorts.reserve();
            List<String> own = new ArrayList<>(settings);
            own.removeIf(setting -> setting.matches("(controllerAddr|grpcServerPort)=.*"));
            own.addAll(List.of("controllerAddr=" + controller, "grpcServerPort=" + grpcPort));
            grpcEndpoints.add(host + ":" + grpcPort);
            brokers.add(
                    new Server(lab, prefix, "broker", newAddress(), directory.resolve("broker" + brokers.size()), own));
        }
    }

    List<Server> servers() {
        return Stream.concat(brokers.stream(), Stream.of(nameServer)).toList();
    }

    /** Moves the group to a region, and returns its master there. A busy machine can make the check refuse for a while. */
    static String switchTo(AdminClient client, String region) {
        RegionChanges changes = new RegionChanges(client, Inspector.TIMEOUT);
        return Inspector.nowOrEventually("the switch to " + region)
                .until(
                        () -> {
                            Mirror mirror = mirror(client);
                            changes.checkSwitch(mirror, region);
                            return changes.switchTo(mirror, region);
                        },
                        result -> true)
                .master();
    }

    static Mirror mirror(AdminClient client) {
        return MirrorSearch.everywhere(client).value().get(0);
    }
}
