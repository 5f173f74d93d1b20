package io.pharos.bench;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.base.Clock;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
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
final class BrokerGroup implements AutoCloseable {
    static final String NAME = "broker-a";
    static final String TOPIC = "replicated";
    static final int QUEUES = 8;

    static final Duration TIMEOUT = Duration.ofMinutes(2);

    final List<Server> nameServers = new ArrayList<>();
    final List<Broker> brokers = new ArrayList<>();
    private final Server.Kind kind;
    private final Server.Launcher launcher;
    private final List<String> controllers = new ArrayList<>();
    private final AdminClient admin;

    /** Starts one name server, or three with controllers. */
    BrokerGroup(Server.Kind kind, Server.Launcher launcher, boolean controlled) throws IOException {
        this.kind = kind;
        this.launcher = launcher;
        while (controlled && controllers.size() < 3) {
            controllers.add("127.0.0.1:" + Server.freePort());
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

    String addresses() {
        return nameServers.stream().map(server -> "127.0.0.1:" + server.port()).collect(Collectors.joining(";"));
    }

    Broker add(Map<String, String> more) throws IOException {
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

    BrokerClient client(Broker broker) {
        return new BrokerClient(admin, new BrokerRef("bench", NAME, "127.0.0.1:" + broker.port(), List.of()));
    }

    /** 0 for an Apache RocketMQ broker in its first seconds, when it fails to report its statistics. */
    long logEnd(Broker broker) {
        try {
            return client(broker).runtime().stats().number("commitLogMaxOffset");
        } catch (AdminException failure) {
            if (!failure.hasCode(ResponseCode.SYSTEM_ERROR)) {
                throw failure;
            }
            return 0;
        }
    }

    /** Waits until all replicas are in sync, and returns the master. */
    Broker awaitMaster() throws IOException {
        long start = System.nanoTime();
        while (true) {
            ClusterSnapshot state = ClusterSnapshot.read(admin);
            List<Replica> healthy = state.groups().stream()
                    .flatMap(group -> group.replicas().stream())
                    .filter(replica -> replica.problem() == null && !Boolean.FALSE.equals(replica.inSync()))
                    .toList();
            for (Broker broker : healthy.size() == brokers.size() ? brokers : List.<Broker>of()) {
                if (healthy.stream()
                        .anyMatch(replica -> replica.role() == Replica.Role.MASTER
                                && replica.address().endsWith(":" + broker.port()))) {
                    return broker;
                }
            }
            requireInTime(start, "the replicas are not in sync: " + state.groups());
            Server.pause(Duration.ofMillis(250));
        }
    }

    /** Creates the topic, and waits until the master acknowledges a message. */
    void prepare(Broker master) throws IOException {
        client(master).putTopic(topic(TOPIC));
        long start = System.nanoTime();
        String response = "";
        while (!response.contains("\"code\":0,")) {
            requireInTime(start, "the master accepts no message: " + response);
            Server.pause(Duration.ofMillis(100));
            response = master.server().call(ClientFrames.send(TOPIC, 0));
        }
    }

    static TopicConfig topic(String name) {
        return new TopicConfig(
                name, QUEUES, QUEUES, Permission.READ | Permission.WRITE, 0, false, "SINGLE_TAG", new TreeMap<>());
    }

    static void requireInTime(long startNanos, String problem) throws IOException {
        if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
            throw new IOException(problem);
        }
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
