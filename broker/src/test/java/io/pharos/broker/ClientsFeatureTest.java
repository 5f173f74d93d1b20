package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.ClientHandlers;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.GroupAdmission;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.server.ServerMetrics;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests client tracking over time, as a broker's configuration sets it up. */
class ClientsFeatureTest {
    private static final Command HEARTBEAT = Command.request(34, 1, ExtFields.EMPTY, Command.NO_BODY);

    @TempDir
    private Path folder;

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);

    private StoredFeatures files;

    @BeforeEach
    void open() throws Exception {
        files = new StoredFeatures(folder, clock);

        putTopic(6);
        files.groups().put(GroupConfig.of("g"));
    }

    /** Settings are keys and values in turn. */
    private ClientsFeature setup(String... settings) throws Exception {
        FeatureContext context =
                StoredFeatures.context(new LiveConfig(BrokerRig.config(folder, settings), clock), scheduler, clock);
        return files.start(new ClientsFeature(
                context, files.storage(), files.topics(), files.groups(), Runnable::run, Runnable::run));
    }

    private void putTopic(int permission) {
        files.topics().put(new TopicConfig("T", 2, 2, permission, 0, false, "SINGLE_TAG", Map.of()));
    }

    @AfterEach
    void close() {
        assertThat(files.close()).isEmpty();
    }

    private FakeConnection join(ClientsFeature setup) {
        FakeConnection connection = new FakeConnection(1, clock);
        beat(setup, connection);
        return connection;
    }

    private static void beat(ClientsFeature setup, FakeConnection connection) {
        connection.markRead();
        setup.registry()
                .heartbeat(
                        new HeartBeatBody(
                                "c" + connection.id(),
                                new TreeSet<>(),
                                new TreeMap<>(Map.of("g", GroupFixture.member("g", Subscription.toTags("T", "*", 1)))),
                                0,
                                false),
                        connection,
                        HEARTBEAT);
    }

    @Test
    void aQueueThatItsOwnerNoLongerPullsIsAMetricAndInTheAnswerToAdministrators() throws Exception {
        ClientsFeature setup = setup("stuckQueueSeconds", "40");
        FakeConnection owner = join(setup);
        for (int second = 0; second < 100; second++) {
            if (second % 20 == 0) {
                beat(setup, owner);
            }
            setup.stuck().pulled("g", "T", 0, owner.id());
            if (second < 10) {
                setup.stuck().pulled("g", "T", 1, owner.id());
            }
            scheduler.advance(Duration.ofSeconds(1));
            if (second == 45) {
                assertThat(stuckQueues(setup)).isZero();
            }
        }

        assertThat(stuckQueues(setup)).isEqualTo(1.0);
        assertThat(findings(setup, owner))
                .singleElement()
                .asString()
                .startsWith("queue[1] of topic[T] was not pulled for ")
                .contains("its owner, client[c1], pulls others");
        putTopic(2);
        scheduler.advance(Duration.ofSeconds(10));
        assertThat(findings(setup, owner)).singleElement().asString().endsWith(": the topic may not be read");
    }

    @Test
    void aSlaveReportsNoStuckQueues() throws Exception {
        ClientsFeature setup = setup("stuckQueueSeconds", "40");
        files.storage().role().becomeSlave();
        FakeConnection member = join(setup);
        for (int second = 0; second < 100; second++) {
            beat(setup, member);
            scheduler.advance(Duration.ofSeconds(1));
        }

        assertThat(setup.registry().group("g")).isNotNull();
        assertThat(stuckQueues(setup)).isZero();
    }

    private double stuckQueues(ClientsFeature setup) {
        ServerMetrics metrics = new ServerMetrics("broker", BrokerRequests.ALL);
        setup.show(metrics);
        return metrics.registry().scrape(name -> name.equals("pharos_stuck_queues")).stream()
                .map(GaugeSnapshot.class::cast)
                .mapToDouble(gauge -> gauge.getDataPoints().get(0).getValue())
                .sum();
    }

    private List<String> findings(ClientsFeature setup, FakeConnection asking) {
        RequestTable.Builder table = RequestTable.builder();
        new ClientHandlers(
                        setup.registry(),
                        setup.locks(),
                        new GroupAdmission(
                                files.groups(),
                                files.topics(),
                                Runnable::run,
                                () -> CompletableFuture.completedFuture(null),
                                () -> true),
                        setup.stuck(),
                        connection -> false)
                .enter(table, Runnable::run, new SqlFilters(Runnable::run, Clock.system()), Clock.system());
        GetConsumerConnectionList request = new GetConsumerConnectionList("g");
        Reply reply = new RequestDispatcher(
                        table.build(), new LogLimiter(clock, "requests", Duration.ofSeconds(10), 20))
                .dispatch(asking, Command.request(request.spec().code(), 1, request.toExt(), request.body()))
                .toCompletableFuture()
                .join();
        return ConsumerConnections.decode(reply.body()).findings();
    }

    @ParameterizedTest
    @CsvSource({"1000, 3000", "5000, 120000"})
    void unresponsiveConsumerIsProbedAndEvictedAsConfigured(long askedMillis, long lostMillis) throws Exception {
        ClientsFeature setup = setup(
                "probeAfterMillis",
                Long.toString(askedMillis),
                "consumerLostAfterMillis",
                Long.toString(lostMillis),
                "channelExpiredTimeout",
                "600000");
        FakeConnection silent = join(setup);
        // Ten scans run in that time, so an event may come this much later.
        long lookMillis = askedMillis / 10;
        pass(3 * lookMillis);
        silent.markRead();
        silent.respond(HEARTBEAT);
        pass(askedMillis - 1);
        assertThat(setup.calls().questions()).as("asked when it came").isOne();
        pass(lookMillis + 1);
        assertThat(setup.calls().questions()).isEqualTo(2);

        pass(lostMillis - askedMillis - lookMillis - 1);
        assertThat(setup.registry().group("g")).isNotNull();
        pass(lookMillis + 1);
        assertThat(setup.registry().group("g")).isNull();
    }

    private void pass(long millis) {
        scheduler.advance(Duration.ofMillis(millis));
    }
}
