package io.pharos.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.topic.RouteExplainer;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.console.auth.SignIn;
import io.pharos.console.demo.DemoShop;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.remoting.access.AddressList;
import io.pharos.testcluster.Settings;
import io.pharos.testcluster.SkippingClock;
import io.pharos.testcluster.TestCluster;
import io.pharos.testcluster.Users;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Consoles on a cluster with one name server, and the topics, messages and members that they show. */
final class ConsoleFixture implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    final AdminClient admin;
    final SkippingClock brokerClock = new SkippingClock();
    private final TestCluster servers;
    private final AdminConfig config;
    private final Deque<Runnable> cleanup = new ArrayDeque<>();

    ConsoleFixture(Path directory) throws Exception {
        servers = TestCluster.local(directory)
                .brokerSettings("mappedFileSizeCommitLog=8388608", "permissionGraceSeconds=0")
                .brokerClock(brokerClock)
                .start();
        cleanup.push(servers::close);
        config = new AdminConfig(servers.nameServerAddresses(), TIMEOUT, null, null);
        admin = newClient();
    }

    Console startConsole(Path users, Set<String> hostNames, Duration probeTimeout) throws IOException {
        return startConsole(config, users, hostNames, probeTimeout);
    }

    /** A console that signs as a user, whose secret is its name and "-secret". */
    Console startConsoleAs(String user) throws IOException {
        return startConsole(
                new AdminConfig(config.nameServers(), TIMEOUT, null, Users.credential(user)), null, Set.of(), TIMEOUT);
    }

    /** A console for the brokers' users. It has the servers' credential, and trusts a proxy at some addresses. */
    Console startSharedConsole(Path users, String proxies) throws IOException {
        Console console = Console.bind(
                new ConsoleConfig(
                        config.signedBy(Users.SERVERS),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        users,
                        Set.of(),
                        TIMEOUT,
                        null,
                        new SignIn(true, AddressList.parse(proxies), SignIn.DEFAULT_HEADER)),
                Clock.system());
        cleanup.push(console::close);
        console.start();
        return console;
    }

    /** A broker with access control and the super user root. */
    void startSecuredBroker(String name) throws Exception {
        startSecuredBroker(name, Map.of());
    }

    BrokerClient startSecuredBroker(String name, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(Settings.parse(Users.ACCESS_CONTROL));
        return startBroker(name, all);
    }

    private Console startConsole(AdminConfig signing, Path users, Set<String> hostNames, Duration probeTimeout)
            throws IOException {
        Console console = Console.bind(
                new ConsoleConfig(
                        signing,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        users,
                        hostNames,
                        probeTimeout),
                Clock.system());
        cleanup.push(console::close);
        console.start();
        return console;
    }

    Console startConsole() throws IOException {
        return startConsole(null, Set.of(), TIMEOUT);
    }

    /** Starts a broker, or restarts it with its store. */
    BrokerClient startBroker(String name, Map<String, String> settings) throws Exception {
        servers.brokerOrNew(name).start(Settings.of(settings));
        return Roster.read(admin).broker(name);
    }

    /** Returns its address. */
    String startUnregisteredBroker(String name, Map<String, String> settings) throws Exception {
        return servers.addBroker(name, "namesrvAddr=")
                .start(Settings.of(settings))
                .address();
    }

    /** Starts the traffic of {@code pharos standalone --demo}. */
    void openShop() {
        String nameServer = servers.namesrvAddr();
        DemoShop shop =
                DemoShop.start(PharosAdmin.builder(nameServer), PharosClient.builder(nameServer), Clock.system());
        cleanup.push(shop::close);
    }

    void stopBroker(String name) {
        servers.broker(name).stop();
    }

    /** Tells the name server that a broker runs at an address. */
    void register(String name, long id, String address) {
        byte[] body =
                RegistrationCodec.encodePlain(new Registration(new DataVersion(0, 1, 1), Map.of(), Map.of(), null), 0);
        newClient()
                .call(
                        servers.namesrvAddr(),
                        new RegisterBroker(
                                name,
                                address,
                                "DefaultCluster",
                                address,
                                id,
                                3_600_000L,
                                false,
                                false,
                                0,
                                null,
                                ByteBuffer.wrap(body)));
    }

    /** Creates a topic on all brokers and waits for its route. */
    void createTopic(String topic, int queues) {
        int brokers = new TopicAdmin(admin)
                .create(Scope.ALL, topic, new TopicChange(queues, queues, null, null, Map.of()))
                .size();
        awaitRoute(topic, brokers);
    }

    void awaitRoute(String topic, int brokers) {
        await().atMost(TIMEOUT)
                .until(() -> RouteExplainer.explain(admin, topic)
                                .value()
                                .get(0)
                                .explanation()
                                .brokers()
                                .size()
                        == brokers);
    }

    static MessageId send(BrokerClient broker, String topic, int queueId, byte[] body, String properties) {
        SendMessage request = new SendMessage(
                SendMessage.Form.SHORT,
                "producers",
                topic,
                "TBW102",
                1,
                queueId,
                0,
                Clock.system().wallMillis(),
                0,
                properties,
                0,
                false,
                null,
                false,
                ByteBuffer.wrap(body));
        return MessageId.parse(
                SendMessage.Answer.from(broker.call(request).ext()).msgId());
    }

    static MessageId send(BrokerClient broker, String topic, String body) {
        return send(broker, topic, 0, body.getBytes(UTF_8), "");
    }

    static void commit(BrokerClient broker, String group, String topic, long offset) {
        broker.putGroup(GroupConfig.of(group));
        broker.commit(group, topic, 0, offset);
    }

    static void makeDeadLetter(BrokerClient broker, String group, MessageId id) {
        broker.call(new SendBack(id.physicalOffset(), group, -1, null, null, false, 16));
    }

    /** Adds a member that never pulls. */
    void join(BrokerClient broker, String group, String clientId, String topic) {
        Membership membership = new Membership(
                group,
                "CONSUME_PASSIVELY",
                "CLUSTERING",
                "CONSUME_FROM_FIRST_OFFSET",
                false,
                new TreeMap<>(Map.of(topic, Subscription.toTags(topic, "*", 1))));
        newClient()
                .call(
                        broker.ref().address(),
                        HeartBeat.of(new HeartBeatBody(
                                clientId, new TreeSet<>(), new TreeMap<>(Map.of(group, membership)), 0, false)));
    }

    private AdminClient newClient() {
        AdminClient client = new AdminClient(config, Clock.system());
        cleanup.push(client::close);
        return client;
    }

    @Override
    public void close() {
        cleanup.forEach(Runnable::run);
    }
}
