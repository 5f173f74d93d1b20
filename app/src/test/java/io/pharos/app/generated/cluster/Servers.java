package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.ClusterBuilder;
import io.pharos.testcluster.NameServerNode;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** Starts the name servers and brokers of one program in this process, and stops them all at its end. */
final class Servers implements AutoCloseable {
    /** No real time may pass that a server would act on, because a busy machine can stall any thread. */
    private static final String NO_TIMEOUTS =
            "eventLoopThreads=1 probeAfterMillis=0 serverChannelMaxIdleTimeSeconds=36000";

    private static final String BROKER = NO_TIMEOUTS
            + " channelExpiredTimeout=3600000 stuckQueueSeconds=600 syncFlushTimeout=120000"
            + " slaveTimeout=120000 haMaxTimeSlaveNotCatchup=120000 controllerHeartBeatTimeoutMills=120000"
            + " haHousekeepingInterval=120000 leaveRelaySeconds=0 permissionGraceSeconds=0 clockJumpHoldSeconds=0"
            + " autoCreateTopicEnable=false autoCreateSubscriptionGroup=false"
            + " maxHashSlotNum=100 maxIndexNum=400 maxMessageSize=32768 liteSubscriptionCheckTimeoutMills=36000000";

    /** Level n has n minutes. */
    private static final String DELAY_LEVELS = "1m 2m 3m 4m 5m 6m";

    private final Path directory;
    private final Outage outage;
    private final Map<String, String> brokerSettings;
    private final List<Node> nodes = new ArrayList<>();
    private final Clock clock;
    private final String deadNameServer = "127.0.0.1:" + TestPorts.reserve();
    private TestCluster cluster;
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

    /** Starts the name servers of a layout. The brokers of its groups become nodes that do not run yet. */
    void start(UnaryOperator<ClusterBuilder> layout) {
        cluster = layout.apply(TestCluster.local(directory))
                .nameServerSettings(split(NO_TIMEOUTS + ownCredential()))
                .brokerSettings(split(BROKER + ownCredential()))
                .build();
        for (NameServerNode nameServer : cluster.nameServers()) {
            nameServer.setClock(clock);
            if (outage == Outage.NAME_SERVER) {
                nameServer.set("peers=" + deadNameServer);
            }
        }
        cluster.startNameServers();
        cluster.brokers().forEach(this::add);
    }

    /** The address of the first controller. */
    String controller() {
        return cluster.nameServer(1).controllerAddress();
    }

    /** Adds a broker that does not run yet. Settings are {@code key=value}, separated by spaces. */
    Node addNode(String settings) {
        return add(cluster.addBroker("broker" + nodesAdded++, split(settings)));
    }

    private Node add(BrokerNode broker) {
        Map<String, String> settings = new HashMap<>(brokerSettings);
        settings.replace("tieredStoreUrl", Settings.OWN_TIER, "file://" + tierOf(broker.brokerName()));
        settings.put("messageDelayLevel", DELAY_LEVELS);
        settings.put("namesrvAddr", String.join(";", admin().nameServers()));
        Node node = new Node(broker, clock);
        settings.forEach(node::set);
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
        return cluster.nameServerAddresses();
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

    private static String[] split(String settings) {
        return settings.split(" ", -1);
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close();
        }
        if (cluster != null) {
            cluster.close();
        }
        Directories.delete(directory);
        TestPorts.releaseAll();
    }
}
