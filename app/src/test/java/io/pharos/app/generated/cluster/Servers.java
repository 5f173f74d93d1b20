package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.auth.Credential;
import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Starts the name servers and brokers of one program in this process, and stops them all at its end. */
final class Servers implements AutoCloseable {
    /** No real time may pass that a server would act on, because a busy machine can stall any thread. */
    private static final String NO_TIMEOUTS =
            "bindAddress=127.0.0.1 metricsPort=-1 eventLoopThreads=1 probeAfterMillis=0 serverChannelMaxIdleTimeSeconds=36000";

    private static final String BROKER = NO_TIMEOUTS + " " + BusyMachine.SETTING
            + " brokerIP1=127.0.0.1 channelExpiredTimeout=3600000 stuckQueueSeconds=600 syncFlushTimeout=120000"
            + " slaveTimeout=120000 haMaxTimeSlaveNotCatchup=120000 controllerHeartBeatTimeoutMills=120000"
            + " haHousekeepingInterval=120000 leaveRelaySeconds=0 permissionGraceSeconds=0 clockJumpHoldSeconds=0"
            + " autoCreateTopicEnable=false autoCreateSubscriptionGroup=false diskMaxUsedSpaceRatio=95"
            + " maxHashSlotNum=100 maxIndexNum=400 maxMessageSize=32768 liteSubscriptionCheckTimeoutMills=36000000";

    /** Level n has n minutes. */
    private static final String DELAY_LEVELS = "1m 2m 3m 4m 5m 6m";

    private final Path directory;
    private final Outage outage;
    private final Map<String, String> brokerSettings;
    private final List<NameServer> nameServers = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final Clock clock;
    private final String deadNameServer = "127.0.0.1:" + TestPorts.reserve();
    private AdminClient admin;
    private int nodesAdded;

    Servers(Path directory, Outage outage, Map<String, String> brokerSettings, LongSupplier wallMillis) {
        this.directory = directory;
        this.outage = outage;
        this.brokerSettings = brokerSettings;
        clock = new Clock() {
            @Override
            public long wallMillis() {
                return wallMillis.getAsLong();
            }

            @Override
            public long monotonicNanos() {
                return Clock.system().monotonicNanos();
            }
        };
    }

    /** Settings are {@code key=value}, separated by spaces. Start all name servers before the first broker. */
    void startNameServer(String settings) {
        Map<String, String> flags =
                parse(NO_TIMEOUTS + ownCredential() + " listenPort=" + TestPorts.reserve() + " " + settings);
        flags.put(
                "dataDir", directory.resolve("nameserver" + nameServers.size()).toString());
        if (outage == Outage.NAME_SERVER) {
            flags.put("peers", deadNameServer);
        }
        try {
            nameServers.add(
                    NameServer.start(NameServerConfig.reader().flags(flags).build(), clock));
        } catch (Exception failure) {
            throw new IllegalStateException("the name server does not start", failure);
        }
    }

    /** Starts a name server with a controller that has no peers, and returns the controller's address. */
    String startController() {
        String address = "127.0.0.1:" + TestPorts.reserve();
        startNameServer("enableControllerInNamesrv=true controllerDLegerSelfId=n1 controllerRaftPortOffset=1"
                + " controllerDLegerPeers=n1-" + address);
        return address;
    }

    /** Adds a broker that does not run yet. */
    Node addNode(String settings) {
        Map<String, String> flags = parse(BROKER + ownCredential() + " " + settings);
        flags.putAll(brokerSettings);
        flags.replace("tieredStoreUrl", Settings.OWN_TIER, "file://" + tierOf(flags.get("brokerName")));
        flags.put("messageDelayLevel", DELAY_LEVELS);
        flags.put("namesrvAddr", String.join(";", admin().nameServers()));
        Node node = new Node(directory.resolve("broker" + nodesAdded++), flags, clock);
        nodes.add(node);
        return node;
    }

    Path tierOf(String broker) {
        return directory.resolve("tier-" + broker);
    }

    Outage outage() {
        return outage;
    }

    /** The addresses of the name servers that run. */
    List<String> nameServers() {
        return nameServers.stream().map(NameServer::address).toList();
    }

    /** That of the super user; null if the brokers have no users. */
    Credential credential() {
        return has(Settings.USERS) ? Settings.ADMIN : null;
    }

    boolean has(Map<String, String> settings) {
        return brokerSettings.entrySet().containsAll(settings.entrySet());
    }

    private String ownCredential() {
        return has(Settings.USERS) ? " " + Settings.SERVER_CREDENTIAL : "";
    }

    List<Node> nodes() {
        return nodes;
    }

    AdminClient admin() {
        if (admin == null) {
            List<String> addresses = new ArrayList<>(nameServers());
            if (outage == Outage.NAME_SERVER) {
                addresses.add(0, deadNameServer);
            }
            admin = new AdminClient(new AdminConfig(addresses, Patience.LONG, null, credential()), clock);
        }
        return admin;
    }

    private static Map<String, String> parse(String settings) {
        Map<String, String> flags = new HashMap<>();
        Stream.of(settings.strip().split(" ", -1))
                .map(setting -> setting.split("=", 2))
                .forEach(pair -> flags.put(pair[0], pair[1]));
        return flags;
    }

    /** Stops the controllers first, so that no master hands its role over, and the masters last, which would wait for their slaves' fetches. */
    @Override
    public void close() {
        if (admin != null) {
            admin.close();
        }
        nameServers.stream()
                .map(server -> CompletableFuture.runAsync(server::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        nodes.stream().sorted(Comparator.comparing(Node::isMaster)).toList().forEach(Node::stop);
        Directories.delete(directory);
        TestPorts.releaseAll();
    }
}
