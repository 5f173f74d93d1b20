package io.pharos.testcluster;

import io.pharos.base.Clock;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A name server of a {@link TestCluster}, with its controller if the cluster has them. */
public final class NameServerNode extends ServerNode<NameServer> {
    private static final int DEFAULT_PORT = 9876;
    private static final int DEFAULT_CONTROLLER_PORT = 9878;

    private final String region;
    private final String controllerId;
    private final String controllerAddress;

    /** The controller id is null for a name server without a controller. */
    NameServerNode(String name, Host host, String region, String controllerId) {
        super(name, host, DEFAULT_PORT, "dataDir");
        this.region = region;
        this.controllerId = controllerId;
        controllerAddress = controllerId == null ? null : host.ip() + ":" + host.port(DEFAULT_CONTROLLER_PORT);
    }

    @Override
    NameServer create(Map<String, String> flags, Clock clock) throws Exception {
        return NameServer.start(NameServerConfig.reader().flags(flags).build(), clock);
    }

    /** Empty in a cluster without regions. */
    public String region() {
        return region;
    }

    public String controllerAddress() {
        if (controllerAddress == null) {
            throw new IllegalStateException(this + " has no controller; call controllers() on the cluster's builder");
        }
        return controllerAddress;
    }

    /** The quorum includes this server. */
    void enableController(List<NameServerNode> quorum) {
        String peers = quorum.stream()
                .map(peer -> peer.controllerId + "-" + peer.controllerAddress)
                .collect(Collectors.joining(";"));
        set(
                "enableControllerInNamesrv=true",
                "controllerDLegerSelfId=" + controllerId,
                "controllerDLegerPeers=" + peers);
    }
}
