package io.pharos.interop.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.InProcessCommand;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.agent.LaggingBodies;
import io.pharos.interop.peer.ApplicationHost;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.LabRestart;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.TcpBalancer;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Apache RocketMQ's unmodified clients send and consume in order, while the cluster grows and shrinks. */
@Tag(Tags.INTEGRATION)
class MovedKeysInteropTest {
    private static final int KEYS = 16;

    /** The name of the producer that takes turns between gRPC and Pharos's client. */
    private static final String SHARED = "shared";

    /** Several producers follow routes, but each has keys of its own. */
    private static final String DECLARE_SEPARATE_KEYS = "topic update orders --attribute order.gather=always";

    private final Lab lab = new Lab(getClass());
    private final Map<String, List<Integer>> received = new ConcurrentHashMap<>();
    private final Map<String, BiConsumer<Integer, List<String>>> producers = new TreeMap<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private volatile boolean isStopping;
    private volatile boolean mayFail;
    private CompletableFuture<Void> sending;
    private final List<NameServer> nameServers = new ArrayList<>();
    private int groups;

    /** The rounds in which a broker group may have been missing from the route. */
    private Range<Integer> outage = Range.closedOpen(0, 0);

    @AfterEach
    void stop() {
        isStopping = true;
        lab.close();
    }

    @Test
    void keysKeepTheirOrder() throws IOException, InterruptedException {
        changePharos(Run.SHORT);
    }

    @Test
    @Tag(Tags.SOAK)
    void keysKeepTheirOrderThroughAKillDuringAMoveAndARestartOfEverything() throws IOException, InterruptedException {
        changePharos(Run.WITH_A_KILL);
    }

    /** The simulation covers this in CI, with a stand-in for the proxy. */
    @Test
    @Tag(Tags.SOAK)
    void keysBehindApachesProxyKeepTheirOrderFromOneGroupToThreeAndThroughARestart()
            throws IOException, InterruptedException {
        changePharos(Run.FROM_ONE_GROUP);
    }

    private enum Run {
        SHORT,
        WITH_A_KILL,
        FROM_ONE_GROUP
    }

    private void changePharos(Run run) throws IOException, InterruptedException {
        for (int count = run == Run.SHORT ? 1 : 2; count > 0; count--) {
            nameServers.add(lab.nameServer(NameServer.Kind.PHAROS));
        }
        Map<String, Integer> ports = Maps.toMap(List.of("a", "b", "c"), name -> TestPorts.reserve());
        Function<String, BrokerSpec> specs = name -> BrokerSpec.master(name, addresses())
                .as(Broker.Kind.PHAROS)
                .with("permissionGraceSeconds", "8")
                .with("grpcRouteMode", "PROXY")
                .with("grpcServerPort", Integer.toString(ports.get(name)));
        List<String> first = run == Run.FROM_ONE_GROUP ? List.of("a") : List.of("a", "b");
        List<Broker> brokers = startBrokers(first, specs);
        run(DECLARE_SEPARATE_KEYS);
        List<Integer> balanced = new CopyOnWriteArrayList<>(List.of(ports.get(first.get(first.size() - 1))));
        run("group create keyed --attribute key.max.inflight=1");
        run("group create ordered --ordered");
        try (TcpBalancer balancer = new TcpBalancer(() -> List.copyOf(balanced));
                PharosClient client = PharosClient.builder(addresses()).connect()) {
            ApplicationHost grpc = ApplicationHost.grpc(lab, "GrpcListenerAgent", balancer.address(), this::record);
            for (String group : List.of("keyed", "ordered")) {
                grpc.run("start", group, "orders", group);
                groups++;
            }
            Producer own = client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            producers.put(SHARED, (number, bodies) -> {
                if (number % 2 == 0) {
                    send(grpc, bodies);
                } else {
                    bodies.forEach(
                            body -> own.send(Message.of("orders", body).withOrderingKey(LaggingBodies.keyOf(body))));
                }
            });
            if (run == Run.FROM_ONE_GROUP) {
                sendBehindApachesProxy();
            }
            startLoad();
            for (String name : run == Run.FROM_ONE_GROUP ? List.of("b", "c") : List.of("c")) {
                brokers.add(start(specs.apply(name)));
                run("broker add " + name + " -y");
                balanced.add(ports.get(name));
            }
            balanced.removeIf(ports.get("a")::equals);
            assertThat(nameServers.get(0).route("orders").body()).doesNotContain("orderTopicConf");
            if (run == Run.WITH_A_KILL) {
                // The last step of the move lasts until the old routes have expired.
                // Only the sends of this master may fail.
                int firstRound = rounds.get() + 1;
                // Between two rounds, so that the producers that follow the route send before the others wait.
                await().pollInterval(Duration.ofMillis(10)).until(() -> rounds.get() >= firstRound);
                mayFail = true;
                brokers.get(0).child().kill();
                brokers.get(0).restart();
                brokers.get(0).awaitRegistered(nameServers.toArray(NameServer[]::new));
                awaitNumber(rounds.get() + 2);
                mayFail = false;
                outage = Range.closed(firstRound, rounds.get());
            }
            run("drain a -y --deadline 3m");
            run("topic update orders -q 8");
            if (run == Run.WITH_A_KILL || run == Run.FROM_ONE_GROUP) {
                brokers.get(0).child().terminate();
                restartEverything(brokers);
            }

            assertThat(outOfOrder()).isEmpty();
            assertEvenShares(own);
        }
    }

    private void sendBehindApachesProxy() throws IOException {
        String proxy = new PopPeers(lab).proxy(addresses(), "\"topicRouteServiceCacheRefreshSeconds\": 1,");
        ApplicationHost host = ApplicationHost.grpc(lab, "GrpcListenerAgent", proxy, this::record);
        producers.put("proxied", (number, bodies) -> send(host, bodies));
    }

    /** Consecutive numbers have consecutive hashes, so they spread evenly. */
    private void assertEvenShares(Producer producer) {
        int perQueue = 10;
        Map<MessageQueue, Long> shares = IntStream.range(0, 16 * perQueue)
                .mapToObj(key -> producer.send(Message.of("orders", LaggingBodies.of("share", 0))
                                .withOrderingKey(Character.toString(0x100 + key)))
                        .queue())
                .collect(Collectors.groupingBy(queue -> queue, Collectors.counting()));
        assertThat(shares.values()).hasSize(16).containsOnly((long) perQueue);
    }

    private void restartEverything(List<Broker> brokers) throws InterruptedException {
        AdminConfig config = new AdminConfig(List.of(addresses().split(";", -1)), Duration.ofSeconds(30), null, null);
        try (AdminClient admin = new AdminClient(config, Clock.system())) {
            LabRestart.roll(admin, nameServers, brokers);
        }
    }

    private String addresses() {
        return nameServers.stream().map(NameServer::address).collect(Collectors.joining(";"));
    }

    /** They keep no roster, so {@code broker remove} cannot move the slots. */
    @Test
    void keysOfALostGroupMoveUnderApacheNameServersOnceTheirOrderIsGivenUp() {
        nameServers.add(lab.nameServer(NameServer.Kind.STOCK));
        List<Broker> brokers = Stream.of("a", "b")
                .map(name -> lab.broker(BrokerSpec.master(name, addresses()).as(Broker.Kind.PHAROS)))
                .toList();
        brokers.forEach(broker -> broker.awaitRegistered(nameServers.get(0)));
        run("topic create orders -q 1");
        run("topic rebalance orders");
        assertThat(brokerOfNewProducer()).isEqualTo("a");
        brokers.get(0).child().kill();
        await().until(() -> !nameServers
                .get(0)
                .route("orders")
                .body()
                .contains(brokers.get(0).address()));

        run("topic rebalance orders --give-up-order -y");

        assertThat(brokerOfNewProducer()).isEqualTo("b");
    }

    /** They do not say why a group is read-only. */
    @Test
    void keysLeaveAGroupWhoseWritesApacheNameServersHaveStopped() {
        nameServers.add(lab.nameServer(NameServer.Kind.STOCK));
        Stream.of("a", "b")
                .map(name -> lab.broker(BrokerSpec.master(name, addresses()).as(Broker.Kind.PHAROS)))
                .toList()
                .forEach(broker -> broker.awaitRegistered(nameServers.get(0)));
        run("topic create orders -q 1");
        run("topic rebalance orders");
        assertThat(brokerOfNewProducer()).isEqualTo("a");

        assertThat(MqAdmin.shared().run(addresses(), "wipeWritePerm", "-b", "a").out())
                .contains("OK");
        await().ignoreExceptions().until(() -> brokerOfNewProducer().equals("b"));

        assertThat(MqAdmin.shared().run(addresses(), "addWritePerm", "-b", "a").out())
                .contains("OK");
        await().ignoreExceptions().until(() -> brokerOfNewProducer().equals("a"));
    }

    /** One that has known the lost group waits two minutes for its restart. */
    private String brokerOfNewProducer() {
        try (PharosClient client = PharosClient.builder(addresses()).connect()) {
            Producer producer =
                    client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            return producer.send(Message.of("orders", "placed").withOrderingKey("0"))
                    .queue()
                    .brokerName();
        }
    }

    /** The comparison in the README. */
    @Test
    @Tag(Tags.SOAK)
    void apacheRocketMqLetsMovedKeysOvertake() throws IOException {
        nameServers.add(lab.nameServer(NameServer.Kind.STOCK));
        startBrokers(List.of("a", "b"), name -> BrokerSpec.master(name, addresses()));
        start(BrokerSpec.master("c", addresses()));
        startLoad();

        run("topic create orders -b c");

        assertThat(outOfOrder()).isNotEmpty();
    }

    private List<Broker> startBrokers(List<String> names, Function<String, BrokerSpec> specs) {
        List<Broker> brokers =
                names.stream().map(specs).map(this::start).collect(Collectors.toCollection(ArrayList::new));
        run("topic create orders -q 4 --attribute message.type=FIFO");
        return brokers;
    }

    private Broker start(BrokerSpec spec) {
        return lab.broker(spec).awaitRegistered(nameServers.toArray(NameServer[]::new));
    }

    private void run(String line) {
        String[] arguments = (line + " -n " + addresses()).split(" ", -1);
        InProcessCommand command = InProcessCommand.run(arguments);
        assertThat(command.exitCode()).as(command.output()).isZero();
    }

    private void startLoad() throws IOException {
        for (Release release : List.of(Release.V4_9_7, Release.V5_5_0)) {
            ApplicationHost host = ApplicationHost.remoting(lab, "OrderedAgent", release, addresses(), this::record);
            host.run("start", "orderly-" + groups++, "orders");
            producers.put(release.name(), (number, bodies) -> send(host, bodies));
        }
        sending = CompletableFuture.runAsync(
                () -> {
                    while (!isStopping) {
                        try {
                            producers.forEach((name, producer) -> producer.accept(
                                    rounds.get(),
                                    IntStream.range(0, KEYS)
                                            .mapToObj(key -> LaggingBodies.of(name + "-" + key, rounds.get()))
                                            .toList()));
                            rounds.incrementAndGet();
                        } catch (RuntimeException failure) {
                            if (!mayFail) {
                                throw failure;
                            }
                        }
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(400));
                    }
                },
                task -> new Thread(task).start());
        awaitNumber(1);
    }

    private static void send(ApplicationHost host, List<String> bodies) {
        host.run(Stream.concat(Stream.of("send", "orders"), bodies.stream()).toArray());
    }

    private void record(List<String> words) {
        received.computeIfAbsent(
                        words.get(0) + " " + LaggingBodies.keyOf(words.get(1)), first -> new CopyOnWriteArrayList<>())
                .add(LaggingBodies.numberOf(words.get(1)));
    }

    private void awaitNumber(int number) {
        await().atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
            sending.getNow(null);
            assertThat(received.size()).isEqualTo(groups * producers.size() * KEYS);
            received.forEach((key, numbers) ->
                    assertThat(Set.copyOf(numbers).size()).as(key).isGreaterThan(number));
        });
    }

    /** Ends the load once the producers have their new routes, and waits for every message. */
    private List<String> outOfOrder() {
        awaitNumber(rounds.get() + 6);
        isStopping = true;
        sending.join();
        awaitNumber(rounds.get() - 1);
        List<String> late = received.keySet().stream().flatMap(this::outOfOrder).toList();
        System.out.printf("moved keys deliveries=[%d] outOfOrder=[%d]%n", received.size() * rounds.get(), late.size());
        return late;
    }

    /** Producers that follow the route leave a group that is down, so what they send meanwhile has no order. */
    private Stream<String> outOfOrder(String groupAndKey) {
        boolean followsRoute = !groupAndKey.contains(" " + SHARED + "-");
        List<Integer> numbers = received.get(groupAndKey).stream()
                .distinct()
                .filter(number -> !followsRoute || !outage.contains(number))
                .toList();
        return IntStream.range(1, numbers.size())
                .filter(index -> numbers.get(index) < numbers.get(index - 1))
                .mapToObj(index -> groupAndKey + ": " + numbers.get(index) + " after " + numbers.get(index - 1));
    }
}
