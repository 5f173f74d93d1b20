package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.broker.CheckClientConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageProperties;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilteredPullTest {
    private BrokerRig rig;
    private BrokerThreads threads;
    private Broker broker;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        rig = new BrokerRig();
        BrokerConfig config = BrokerRig.config(directory, "filterSupportRetry", "true");
        threads = BrokerThreads.start(config, Clock.system());
        broker = rig.broker(config, threads);
        send(1);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void pullsSkipWhatDoesNotMatch() throws Exception {
        send(7);
        send(2);
        assertThat(BrokerRig.bodies(rig.ask(broker, pull(0, "n > 5")))).containsExactly("7");
        Command none = rig.ask(broker, pull(0, "n > 7"));
        assertThat(none.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(PullMessage.Answer.from(none.ext()).nextOffset()).isEqualTo(3);
    }

    @Test
    void busyFilterThreadsDelayOnlyFilteredPulls() throws Exception {
        CompletableFuture<Command> longPoll = rig.asking(broker, pull(1, "n > 5"));
        await().until(() -> threads.metrics().registry().scrape("pharos_held_pulls"::equals).stream()
                .anyMatch(metric -> metric instanceof GaugeSnapshot gauge
                        && gauge.getDataPoints().get(0).getValue() == 1));
        CompletableFuture<Void> released = new CompletableFuture<>();
        for (int i = 0; i <= Runtime.getRuntime().availableProcessors(); i++) {
            threads.filtering().execute(released::join);
        }
        send(2);
        send(7);
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", 0, 0)))).hasSize(3);
        assertThat(longPoll).isNotDone();
        released.complete(null);
        assertThat(BrokerRig.bodies(longPoll.join())).containsExactly("7");
    }

    @Test
    void invalidFiltersAreRefusedByCheckAndPull() throws Exception {
        for (String text : List.of("n >", "", "(".repeat(5_000))) {
            assertThat(rig.ask(broker, pull(1, text)).code()).isEqualTo(ResponseCode.SUBSCRIPTION_PARSE_FAILED);
            assertThat(rig.ask(broker, new CheckClientConfig("c", "g", null, Subscription.toSql("T", text, 1)))
                            .remark())
                    .startsWith("invalid SQL92 filter");
        }
    }

    @Test
    void registeredFilterAppliesToTheTopicAndItsRetries() throws Exception {
        Membership member = new Membership(
                "g",
                "CONSUME_PASSIVELY",
                "CLUSTERING",
                null,
                false,
                new TreeMap<>(Map.of(
                        "T",
                        Subscription.toSql("T", "n > 5", 1),
                        "%RETRY%g",
                        Subscription.toTags("%RETRY%g", "*", 1))));
        rig.ask(
                broker,
                HeartBeat.of(new HeartBeatBody("c", new TreeSet<>(), new TreeMap<>(Map.of("g", member)), 0, false)));
        send(7);
        for (String n : List.of("2", "8")) {
            rig.send(broker, "%RETRY%g", n, MessageProperties.format(Map.of("n", n, "RETRY_TOPIC", "T")));
        }
        rig.send(broker, "%RETRY%g", "other", MessageProperties.format(Map.of("RETRY_TOPIC", "U")));

        assertThat(pullRegistered("T", "SQL92")).containsExactly("7");
        assertThat(pullRegistered("%RETRY%g", "TAG")).containsExactly("8", "other");
    }

    private List<String> pullRegistered(String topic, String type) throws Exception {
        return BrokerRig.bodies(
                rig.ask(broker, new PullMessage(false, "g", topic, 0, 0, 32, 0, 0, 0, null, 1, type, null)));
    }

    private void send(int n) throws Exception {
        assertThat(rig.send(broker, "T", "" + n, MessageProperties.format(Map.of("n", "" + n)))
                        .code())
                .isZero();
    }

    private static PullMessage pull(long offset, String sql) {
        return new PullMessage(
                false,
                "g",
                "T",
                0,
                offset,
                32,
                PullMessage.SUBSCRIPTION | PullMessage.SUSPEND,
                0,
                60_000,
                sql,
                0,
                "SQL92",
                null);
    }
}
