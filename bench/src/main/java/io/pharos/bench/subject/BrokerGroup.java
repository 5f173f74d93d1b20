package io.pharos.bench.subject;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.bench.load.ClientFrames;
import io.pharos.bench.process.Machine;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Name servers and the replicas of one broker group under measurement. Owned by one thread. */
public final class BrokerGroup implements Closeable {
    public static final String NAME = "broker-a";
    public static final String TOPIC = "replicated";
    public static final int QUEUES = 8;

    public final List<Server> nameServers = new ArrayList<>();
    public final List<Broker> brokers = new ArrayList<>();
    private final Server.Kind kind;
    private final Server.Launcher launcher;
    private final List<String> controllers = new ArrayList<>();
    private final AdminClient admin;

    /** Starts one name server, or three with controllers. */
    public BrokerGroup(Server.Kind kind, Server.Launcher launcher, boolean controlled) throws IOException {
        this.kind = kind;
        this.launcher = launcher;
        while (controlled && controllers.size() < 3) {
            controllers.add("127.0.0.1:" + Machine.freePort());
        }
        String peers = IntStream.range(0, controllers.size())
                .mapToObj(id -> "n" + id + "-" + controllers.get(id))
                .collect(Collectors.joining(";"));
        for (int id = 0; id < Math.max(1, controllers.size()); id++) {
            Map<String, String> settings = Map.of(
                    "enableControllerInNamesrv",
                    "true",
                    "controllerDLegerGroup",
                    "bench",
                    "controllerDLegerPeers",
                    peers,
                    "controllerDLegerSelfId",
                    "n" + id);
            nameServers.add(Server.start(kind, launcher, controlled ? settings : Map.of()));
        }
        admin = new AdminClient(
                new AdminConfig(List.of(addresses().split(";", -1)), Duration.ofSeconds(30), null, null),
                Clock.system());
    }

    public String addresses() {
        return nameServers.stream().map(server -> "127.0.0.1:" + server.port()).collect(Collectors.joining(";"));
    }

    public Broker add(Map<String, String> more) throws IOException {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("namesrvAddr", addresses());
        settings.put("brokerIP2", "127.0.0.1");
        if (!controllers.isEmpty()) {
            settings.put("enableControllerMode", "true");
            settings.put("controllerAddr", String.join(";", controllers));
            settings.put("allAckInSyncStateSet", "true");
            settings.put("minInSyncReplicas", "2");
        }
        Broker broker = Broker.start(kind, launcher, false, settings);
        brokers.add(broker);
        return broker;
    }

    public BrokerClient client(Broker broker) {
        return new BrokerClient(admin, new BrokerRef("bench", NAME, "127.0.0.1:" + broker.port(), List.of()));
    }

    /** Waits until all replicas are in sync, and returns the master. */
    public Broker awaitMaster() throws IOException {
        return awaitMaster(brokers.size());
    }

    /** Waits until exactly so many replicas are in sync, and returns the master. */
    public Broker awaitMaster(int replicas) throws IOException {
        long start = System.nanoTime();
        while (true) {
            ClusterSnapshot state = ClusterSnapshot.read(admin);
            List<Replica> healthy = state.groups().stream()
                    .flatMap(group -> group.replicas().stream())
                    .filter(replica -> replica.problem() == null && !Boolean.FALSE.equals(replica.inSync()))
                    .toList();
            for (Broker broker : healthy.size() == replicas ? brokers : List.<Broker>of()) {
                if (healthy.stream()
                        .anyMatch(replica -> replica.role() == Replica.Role.MASTER
                                && replica.address().endsWith(":" + broker.port()))) {
                    return broker;
                }
            }
            Machine.requireInTime(start, "the replicas are not in sync: " + state.groups());
            Machine.pause(Duration.ofMillis(250));
        }
    }

    /** Creates the topic, and waits until the master acknowledges a message. */
    public void prepare(Broker master) throws IOException {
        client(master).putTopic(topic(TOPIC));
        long start = System.nanoTime();
        String response = "";
        while (!response.contains("\"code\":0,")) {
            Machine.requireInTime(start, "the master accepts no message: " + response);
            Machine.pause(Duration.ofMillis(100));
            response = master.server().call(ClientFrames.send(TOPIC, 0));
        }
    }

    public static TopicConfig topic(String name) {
        return topic(name, QUEUES);
    }

    static TopicConfig topic(String name, int queues) {
        return new TopicConfig(
                name, queues, queues, Permission.READ | Permission.WRITE, 0, false, "SINGLE_TAG", new TreeMap<>());
    }

    @Override
    public void close() throws IOException {
        admin.close();
        for (Broker broker : brokers) {
            broker.close();
        }
        for (Server server : nameServers) {
            server.close();
        }
    }
}
