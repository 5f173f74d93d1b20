package io.pharos.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.internal.cli.Environment;
import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.ExtendedBroker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.feature.internal.Feature;
import io.pharos.grpc.internal.GrpcPort;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Name servers and brokers in this process, and the command line pointed at them. */
final class TestCluster implements AutoCloseable {
    private static final String TIMEOUT = " --timeout 1m";

    private final Path directory;
    private final List<NameServer> nameServers = new ArrayList<>();
    private final Map<String, Broker> brokers = new HashMap<>();
    private final List<AdminClient> clients = new ArrayList<>();
    private final AdminClient admin;
    private final AtomicLong skippedMillis = new AtomicLong();
    private final AtomicLong frozenNanos = new AtomicLong();

    private final Clock brokerClock = new Clock() {
        @Override
        public long wallMillis() {
            return Clock.system().wallMillis() + skippedMillis.get();
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos() + frozenNanos.get();
        }
    };

    /** What a command returned and printed. Runs of spaces are collapsed, so that tests ignore column widths. */
    record Result(int code, String out, String err) {}

    TestCluster(Path directory, int nameServerCount) throws Exception {
        this.directory = directory;
        for (int i = 0; i < nameServerCount; i++) {
            nameServers.add(startNameServer(
                    directory.resolve("ns" + i), Map.of("listenPort", Integer.toString(TestPorts.reserve()))));
        }
        admin = newClient();
    }

    static NameServer startNameServer(Path data, Map<String, String> settings) throws Exception {
        Map<String, String> flags = new HashMap<>(
                Map.of("bindAddress", "127.0.0.1", "listenPort", "0", "metricsPort", "-1", "dataDir", data.toString()));
        flags.putAll(settings);
        return NameServer.start(NameServerConfig.reader().flags(flags).build(), Clock.system());
    }

    /** Starts a broker, or restarts it with its store. Settings are {@code key=value}. */
    BrokerClient startBroker(String name, String... settings) throws Exception {
        return startExtendedBroker(name, null, settings);
    }

    /** As {@link #startBroker}, without waiting for its registration. */
    void launchBroker(String name, String... settings) throws Exception {
        launch(name, null, settings);
    }

    private Map<String, String> launch(String name, @Nullable Feature extra, String... settings) throws Exception {
        Map<String, String> flags = new HashMap<>(Map.of(
                "bindAddress",
                "127.0.0.1",
                "brokerIP1",
                "127.0.0.1",
                "listenPort",
                Integer.toString(TestPorts.reserve()),
                "metricsPort",
                "-1",
                "brokerName",
                name,
                "namesrvAddr",
                addresses(),
                "storePathRootDir",
                directory.resolve(name).toString()));
        flags.put(BusyMachine.WRITE_TIMEOUT_KEY, BusyMachine.WRITE_TIMEOUT);
        flags.putAll(Map.of(
                "mappedFileSizeCommitLog",
                "1048576",
                "mappedFileSizeConsumeQueue",
                "20000",
                "maxHashSlotNum",
                "1000",
                "maxIndexNum",
                "4000",
                "diskMaxUsedSpaceRatio",
                "95",
                "permissionGraceSeconds",
                "0"));
        Stream.of(settings).map(setting -> setting.split("=", 2)).forEach(pair -> flags.put(pair[0], pair[1]));
        BrokerConfig config = BrokerConfig.reader().flags(flags).build();
        brokers.put(name, extra == null ? Broker.start(config, brokerClock) : ExtendedBroker.start(config, extra));
        return flags;
    }

    BrokerClient startExtendedBroker(String name, @Nullable Feature extra, String... settings) throws Exception {
        Map<String, String> flags = launch(name, extra, settings);
        String group = requireNonNull(flags.get("brokerName"));
        for (String address : requireNonNull(flags.get("namesrvAddr")).split(";", -1)) {
            await().until(() -> admin.read(address, new GetBrokerClusterInfo(), ClusterInfo::decode)
                    .brokers()
                    .containsKey(group));
        }
        return Roster.read(admin).broker(group);
    }

    /** Restarts a name server on its port. Settings are {@code key=value}. */
    void restartNameServer(int index, List<String> settings) throws Exception {
        Map<String, String> flags = new HashMap<>(
                Map.of("listenPort", Integer.toString(nameServer(index).port())));
        settings.stream().map(setting -> setting.split("=", 2)).forEach(pair -> flags.put(pair[0], pair[1]));
        nameServer(index).close();
        nameServers.set(index, startNameServer(directory.resolve("ns" + index), flags));
    }

    /** Opens a broker's gRPC port, and returns it. */
    int serveGrpc(String name) throws IOException {
        int port = TestPorts.reserve();
        GrpcPort.open(requireNonNull(brokers.get(name)).core(), port);
        return port;
    }

    /** Moves the monotonic clock of all brokers, as if they had been frozen. */
    void freezeBrokers(Duration time) {
        frozenNanos.addAndGet(time.toNanos());
    }

    /** Moves the wall clock of all brokers. */
    void advanceWallClock(Duration time) {
        skippedMillis.addAndGet(time.toMillis());
    }

    void stopBroker(String name) {
        requireNonNull(brokers.remove(name)).close();
    }

    ClusterSnapshot snapshot() {
        return ClusterSnapshot.read(admin);
    }

    NameServer nameServer(int index) {
        return nameServers.get(index);
    }

    String addresses() {
        return nameServers.stream().map(NameServer::address).collect(Collectors.joining(";"));
    }

    /** Runs a command line whose arguments are separated by single spaces, with a timeout that outlasts a busy machine. */
    Result run(String line) {
        return run(
                new Environment(Map.of("NAMESRV_ADDR", addresses()), InputStream.nullInputStream(), false, false),
                line + TIMEOUT);
    }

    /** The same on a terminal on which the user types something. */
    Result runOnTerminal(String line, String typed) {
        return run(
                new Environment(
                        Map.of("NAMESRV_ADDR", addresses()),
                        new ByteArrayInputStream(typed.getBytes(UTF_8)),
                        true,
                        true),
                line + TIMEOUT);
    }

    static Result run(Environment environment, String line) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.run(environment, new PrintWriter(out, true), new PrintWriter(err, true), line.split(" ", -1));
        return new Result(code, out.toString().replaceAll(" +", " "), err.toString());
    }

    /** Asserts exit code 0 and returns standard output. */
    String ok(String line) {
        return expect(0, line).out();
    }

    /** Asserts exit code 1 and returns all output. */
    String fails(String line) {
        Result result = expect(1, line);
        return result.out() + result.err();
    }

    Result expect(int code, String line) {
        Result result = run(line);
        assertThat(result.code())
                .as("%s%n%s%s", line, result.out(), result.err())
                .isEqualTo(code);
        return result;
    }

    /** Sends to queue 0 and returns the offset id. Properties are {@code name=value}. */
    static MessageId send(BrokerClient broker, String topic, String body, String... properties) {
        return send(broker, topic, 0, body.getBytes(UTF_8), properties);
    }

    static MessageId send(BrokerClient broker, String topic, int sysFlag, byte[] body, String... properties) {
        String text = MessageProperties.format(Stream.of(properties)
                .map(property -> property.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
        Command response = broker.call(new SendMessage(
                SendMessage.Form.SHORT,
                "producers",
                topic,
                "TBW102",
                1,
                0,
                sysFlag,
                1,
                0,
                text,
                0,
                false,
                null,
                false,
                ByteBuffer.wrap(body)));
        return MessageId.parse(SendMessage.Answer.from(response.ext()).msgId());
    }

    /** Fails a message as a consumer would; a negative level makes it a dead letter. */
    static void sendBack(BrokerClient broker, String group, MessageId id, int delayLevel) {
        broker.call(new SendBack(id.physicalOffset(), group, delayLevel, null, null, false, 16));
    }

    static List<MessageRecord> read(BrokerClient broker, String topic, int queueId) {
        QueueCursor cursor = new QueueCursor(
                broker,
                topic,
                queueId,
                0,
                broker.ranges(topic, queueId + 1).get(queueId).max());
        List<MessageRecord> records = new ArrayList<>();
        while (cursor.hasNext()) {
            records.addAll(cursor.next());
        }
        return records;
    }

    /** Adds a member to a group, on a connection of its own. It never pulls. */
    void join(BrokerClient broker, String group, String clientId, String messageModel, Subscription subscription) {
        Membership membership = new Membership(
                group,
                "CONSUME_PASSIVELY",
                messageModel,
                "CONSUME_FROM_FIRST_OFFSET",
                false,
                new TreeMap<>(Map.of(subscription.topic(), subscription)));
        newClient()
                .call(
                        broker.ref().address(),
                        HeartBeat.of(new HeartBeatBody(
                                clientId, new TreeSet<>(), new TreeMap<>(Map.of(group, membership)), 0, false)));
    }

    /** Registers a broker at an address where nothing listens. */
    void registerUnreachableBroker(String name) throws IOException {
        String address = "127.0.0.1:" + TestPorts.reserve();
        byte[] body =
                RegistrationCodec.encodePlain(new Registration(new DataVersion(0, 1, 1), Map.of(), Map.of(), null), 0);
        for (NameServer server : nameServers) {
            admin.call(
                    server.address(),
                    new RegisterBroker(
                            name,
                            address,
                            "DefaultCluster",
                            address,
                            0,
                            null,
                            false,
                            false,
                            0,
                            null,
                            ByteBuffer.wrap(body)));
        }
    }

    AdminClient newClient() {
        AdminClient client = new AdminClient(
                new AdminConfig(List.of(addresses().split(";", -1)), Duration.ofMinutes(1), null, null),
                Clock.system());
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(AdminClient::close);
        brokers.values().forEach(Broker::close);
        nameServers.forEach(NameServer::close);
    }
}
