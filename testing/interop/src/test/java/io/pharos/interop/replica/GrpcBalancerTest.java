package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.TcpBalancer;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC SDKs for Java and Node.js behind one TCP balancer, as in the Helm chart, through a master's kill, {@code broker
 * add} and a drain. The times from send to receive are logged, not checked.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SOAK)
@Tag(Tags.SCALED)
@Timeout(900)
class GrpcBalancerTest {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcBalancerTest.class);
    private static final String PLAIN = "plain";
    private static final String FIFO = "fifo";
    private static final int REPLICAS = Soak.count(2, 3);
    private static final int SENDS_PER_PHASE = Soak.count(40, 400);

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(GrpcBalancerTest.class);
    private final String nameServer = newAddress();
    private final String controller = newAddress();
    private final Inspector inspector = new Inspector(nameServer);
    private final Map<String, List<Server>> groups = new HashMap<>();
    private final List<Integer> grpcPorts = new CopyOnWriteArrayList<>();
    private final List<Application> applications = new ArrayList<>();

    @AfterEach
    void stop() {
        applications.forEach(application -> application.running = false);
        inspector.close();
        lab.close();
    }

    private static String newAddress() {
        return "127.0.0.1:" + TestPorts.reserve();
    }

    @Test
    void nothingIsSkippedAndFifoStaysInOrder() throws Exception {
        startController();
        startGroup("a", REPLICAS);
        startGroup("b", REPLICAS);
        String master = awaitMaster("a", REPLICAS);
        awaitMaster("b", REPLICAS);
        createTopic(PLAIN, Map.of());
        createTopic(FIFO, Map.of("message.type", "FIFO"));

        try (TcpBalancer balancer = new TcpBalancer(() -> List.copyOf(grpcPorts))) {
            PopPeers peers = new PopPeers(lab);
            applications.add(new Application("java", peers.java(balancer.address(), PopPeers.LONG_TIMEOUT)));
            applications.add(new Application("node", peers.node(balancer.address())));
            applications.forEach(Application::start);
            awaitTraffic();

            long killedMillis = System.currentTimeMillis();
            groups.get("a").stream()
                    .filter(server -> server.address.equals(master))
                    .forEach(server -> server.process().kill());
            awaitMaster("a", REPLICAS - 1);
            awaitDeliveries();
            long recoveredMillis = System.currentTimeMillis();
            awaitTraffic();

            startGroup("c", 1);
            awaitMaster("c", 1);
            whileKeysMove(3, () -> pharos("broker add c -y"));
            awaitTraffic();

            CompletableFuture<String> drained = new CompletableFuture<>();
            whileKeysMove(2, () -> drained.completeAsync(() -> pharos("drain b -y --deadline 5m")));
            assertThat(drained.get()).contains("b is safe to stop.");
            groups.get("b").forEach(server -> server.process().terminate());
            awaitTraffic();

            awaitDeliveries();
            applications.forEach(application -> application.check(killedMillis, recoveredMillis));
        }
    }

    /** As the manual says, the producers of the FIFO topic pause until its consumers have caught up and the route has changed. */
    private void whileKeysMove(int writableGroups, Runnable change) {
        applications.forEach(application -> application.pauseFifo(true));
        awaitDeliveries();
        change.run();
        Inspector.eventually("the new route")
                .until(() -> new TopicRoutes(inspector.client)
                                .writableBrokers(nameServer, FIFO)
                                .size()
                        == writableGroups);
        awaitTraffic();
        applications.forEach(application -> application.pauseFifo(false));
    }

    private void awaitTraffic() {
        for (Application application : applications) {
            int target = application.sent.get(PLAIN).size() + SENDS_PER_PHASE;
            Inspector.eventually("sends")
                    .until(() -> application.sent.get(PLAIN).size() >= target);
        }
    }

    /** Waits until every group has received all that has been sent so far. */
    private void awaitDeliveries() {
        for (String topic : List.of(PLAIN, FIFO)) {
            List<String> sent = applications.stream()
                    .flatMap(application -> application.sent.get(topic).stream())
                    .toList();
            applications.forEach(application -> Inspector.nowOrEventually(application.name + " on " + topic)
                    .untilAsserted(
                            () -> assertThat(application.missing(topic, sent)).isEmpty()));
        }
    }

    /** A producer of both topics, a simple consumer of the plain one, and an ordered push consumer of the other. */
    private final class Application {
        final String name;
        final GrpcClient client;
        final Map<String, List<String>> sent =
                Map.of(PLAIN, new CopyOnWriteArrayList<>(), FIFO, new CopyOnWriteArrayList<>());
        volatile boolean running = true;
        private boolean fifoPaused;

        Application(String name, GrpcClient client) {
            this.name = name;
            this.client = client;
            createGroup(name + "-" + PLAIN, false);
            createGroup(name + "-" + FIFO, true);
            Inspector.eventually("the simple consumer")
                    .ignoreExceptions()
                    .untilAsserted(() -> client.consume(name + "-" + PLAIN, PLAIN));
            Inspector.eventually("the push consumer")
                    .ignoreExceptions()
                    .untilAsserted(() -> client.push(name + "-" + FIFO, FIFO));
        }

        void start() {
            Thread thread = new Thread(() -> {
                for (int number = 0; running; number++) {
                    sendBoth(number);
                    LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                }
            });
            thread.setDaemon(true);
            thread.start();
        }

        synchronized void pauseFifo(boolean paused) {
            fifoPaused = paused;
        }

        private synchronized void sendBoth(int number) {
            String key = name + number % 4;
            send(PLAIN, key, number, body -> client.send(PLAIN, body, "tag"));
            if (!fifoPaused) {
                send(FIFO, key, number, body -> client.sendFifo(FIFO, body, key));
            }
        }

        /** A body is {@code key/number/time}. A send that fails is repeated, as order requires. */
        private void send(String topic, String key, int number, Consumer<String> sender) {
            String body = key + "/" + number + "/" + System.currentTimeMillis();
            while (running) {
                try {
                    sender.accept(body);
                    sent.get(topic).add(body);
                    return;
                } catch (RuntimeException | AssertionError failure) {
                    LOG.info("send failed client=[{}] topic=[{}] reason=[{}]", name, topic, failure.getMessage());
                    LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                }
            }
        }

        Map<String, Long> arrivals(String topic) {
            return client.firstArrivals(name + "-" + topic);
        }

        /** AssertJ compares collections in quadratic time, which takes minutes for so many messages. */
        List<String> missing(String topic, List<String> bodies) {
            Map<String, Long> arrived = arrivals(topic);
            return bodies.stream().filter(body -> !arrived.containsKey(body)).toList();
        }

        void check(long killedMillis, long recoveredMillis) {
            arrivals(FIFO).keySet().stream()
                    .map(body -> body.split("/", -1))
                    .collect(Collectors.groupingBy(
                            parts -> parts[0],
                            Collectors.mapping(parts -> Integer.valueOf(parts[1]), Collectors.toList())))
                    .forEach((key, numbers) ->
                            assertThat(numbers).as("%s at %s", key, name).isSorted());
            for (String topic : List.of(PLAIN, FIFO)) {
                List<Long> millis = new ArrayList<>();
                arrivals(topic).forEach((body, arrived) -> {
                    long sentMillis = Long.parseLong(body.substring(body.lastIndexOf('/') + 1));
                    if (arrived < killedMillis || sentMillis > recoveredMillis) {
                        millis.add(arrived - sentMillis);
                    }
                });
                Collections.sort(millis);
                LOG.info(
                        "from send to receive, outside the failover client=[{}] topic=[{}] messages=[{}] medianMillis=[{}] p99Millis=[{}] failoverMillis=[{}]",
                        name,
                        topic,
                        millis.size(),
                        millis.get(millis.size() / 2),
                        millis.get(millis.size() * 99 / 100),
                        recoveredMillis - killedMillis);
            }
        }
    }

    private void createTopic(String name, Map<String, String> attributes) {
        TopicChange settings = new TopicChange(2, 2, null, null, attributes);
        Inspector.nowOrEventually("topic " + name)
                .untilAsserted(() -> assertThat(new TopicAdmin(inspector.client).create(Scope.ALL, name, settings))
                        .hasSize(2)
                        .allMatch(Outcome::ok));
    }

    private void createGroup(String name, boolean ordered) {
        assertThat(new GroupAdmin(inspector.client).create(Scope.ALL, name, new GroupChange(null, ordered, Map.of())))
                .allMatch(Outcome::ok);
    }

    /** Returns the output of a command that has succeeded. */
    private String pharos(String line) {
        ChildJvm command = lab.pharos(
                List.of("env", "NAMESRV_ADDR=" + nameServer), List.of((line + " --timeout=60s").split(" ", -1)));
        Inspector.eventually(line).atMost(Duration.ofMinutes(6)).until(() -> !command.isAlive());
        try {
            String output = Files.readString(command.directory().resolve("errors.log"))
                    + Files.readString(command.directory().resolve("output.log"));
            assertThat(command.exitCode()).as(output).isZero();
            return output;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String awaitMaster(String group, int replicas) {
        Supplier<List<Replica>> healthy = () -> inspector.state().group(group).stream()
                .flatMap(found -> found.replicas().stream())
                .filter(replica -> replica.problem() == null && !Boolean.FALSE.equals(replica.inSync()))
                .toList();
        return Inspector.eventually("the master of " + group)
                .until(
                        () -> Stream.of(healthy.get())
                                .filter(all -> all.size() == replicas)
                                .flatMap(List::stream)
                                .filter(replica -> replica.role() == Replica.Role.MASTER)
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow()
                .address();
    }

    private void startController() {
        var unused = new Server(
                lab,
                List.of(),
                "nameserver",
                nameServer,
                directory.resolve("nameserver"),
                List.of(
                        "enableControllerInNamesrv=true",
                        "controllerDLegerPeers=n0-" + controller,
                        "controllerDLegerSelfId=n0",
                        "controllerRaftPortOffset=1"));
    }

    private void startGroup(String name, int replicas) {
        groups.put(
                name,
                IntStream.range(0, replicas)
                        .mapToObj(replica -> startBroker(name))
                        .toList());
    }

    private Server startBroker(String group) {
        int grpcPort = TestPorts.reserve();
        grpcPorts.add(grpcPort);
        return new Server(
                lab,
                List.of(),
                "broker",
                newAddress(),
                directory.resolve("broker-" + grpcPort),
                List.of(
                        "brokerName=" + group,
                        "namesrvAddr=" + nameServer,
                        "enableControllerMode=true",
                        "controllerAddr=" + controller,
                        "minInSyncReplicas=1",
                        "grpcServerPort=" + grpcPort,
                        "grpcRouteMode=PROXY",
                        "permissionGraceSeconds=2",
                        "leaveRelaySeconds=0",
                        "mappedFileSizeCommitLog=16777216",
                        // A loaded machine must not cause a failover of its own.
                        "controllerHeartBeatTimeoutMills=20000",
                        "haMaxTimeSlaveNotCatchup=20000",
                        "slaveTimeout=20000"));
    }
}
