package io.pharos.broker.client.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Scheduler;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.protocol.broker.BrokerStats;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StatisticsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final Statistics statistics = new Statistics(
            new Statistics.Names("c", group -> !group.startsWith("made-up"), "SELF_TEST_TOPIC"::equals),
            clock,
            5,
            MemoryAccount.unlimited());
    private Scheduler.Cancellation sampling = () -> {};

    @BeforeEach
    void start() {
        sampling = statistics.start(scheduler);
    }

    @Test
    void countsBecomeVisibleWithTheNextSample() {
        statistics.stored("T", 0, 3, 300);
        statistics.stored("T", 1, 1, 100);

        assertThat(find("TOPIC_PUT_NUMS", "T").minute()).isEqualTo(BrokerStats.Item.NOTHING);
        scheduler.advance(Duration.ofSeconds(10));

        assertThat(find("TOPIC_PUT_NUMS", "T").minute()).isEqualTo(new BrokerStats.Item(4, 0.4, 2));
        assertThat(find("TOPIC_PUT_SIZE", "T").minute()).isEqualTo(new BrokerStats.Item(400, 40, 200));
        assertThat(find("BROKER_PUT_NUMS", "c").minute()).isEqualTo(new BrokerStats.Item(4, 0.4, 0));
        assertThat(statistics.putTps("T")).isEqualTo(0.4);
        assertThat(find("TOPIC_PUT_NUMS", "T").hour()).isEqualTo(BrokerStats.Item.NOTHING);
    }

    @Test
    void aMinuteAnHourAndADayEachForgetWhatIsOlder() {
        int seconds = 25 * 3600;
        for (int i = 0; i < seconds; i++) {
            statistics.given("G", "T", 0, 2, 10);
            scheduler.advance(SECOND);
        }

        BrokerStats stats = find("GROUP_GET_NUMS", "T@G");

        assertThat(stats.minute()).isEqualTo(new BrokerStats.Item(120, 2, 2));
        assertThat(stats.hour()).isEqualTo(new BrokerStats.Item(7200, 2, 2));
        assertThat(stats.day()).isEqualTo(new BrokerStats.Item(172_800, 2, 2));
        assertThat(find("GROUP_GET_SIZE", "T@G").minute().sum()).isEqualTo(600);
        assertThat(statistics.getTps("G", "T")).isEqualTo(2);
        scheduler.advance(Duration.ofSeconds(60));
        assertThat(find("GROUP_GET_NUMS", "T@G").minute()).isEqualTo(BrokerStats.Item.NOTHING);
        assertThat(find("BROKER_GET_NUMS", "c").day().sum()).isEqualTo(172_800);
    }

    @Test
    @SuppressWarnings("deprecation")
    void unknownGroupsHaveNoCounters() {
        statistics.given("made-up", "T", 0, 2, 10);
        statistics.sentBack("made-up", "T", true);

        assertThat(statistics.find("GROUP_GET_NUMS", "T@made-up")).isNull();
        assertThat(statistics.find("SNDBCK_PUT_NUMS", "T@made-up")).isNull();
        statistics.eachDeadByTopic(
                (topic, group, count, bytes) -> assertThat(group).isNull());
        scheduler.advance(Duration.ofSeconds(10));
        assertThat(find("BROKER_GET_NUMS", "c").minute().sum()).isEqualTo(2);
    }

    @Test
    void ofManyGroupsTheLastOnesCountForTheBrokerOnly() {
        for (int round = 1; round <= 2; round++) {
            for (int group = 1; group <= 9; group++) {
                statistics.given("g" + group, "T", 0, 1, 10);
            }
        }
        scheduler.advance(Duration.ofSeconds(10));
        assertThat(find("GROUP_GET_NUMS", "T@g5").minute().sum()).isEqualTo(2);
        assertThat(statistics.find("GROUP_GET_NUMS", "T@g6")).isNull();
        assertThat(find("BROKER_GET_NUMS", "c").minute().sum()).isEqualTo(18);
    }

    @Test
    void aWallClockThatIsSetDoesNotSpoilRates() {
        statistics.stored("T", 0, 10, 0);
        clock.jumpWallTo(1);
        scheduler.advance(Duration.ofSeconds(10));
        clock.jumpWallTo(2_000_000_000_000L);

        assertThat(statistics.putTps("T")).isEqualTo(1);
    }

    @Test
    void uncountedOrUnknownStatisticIsAbsent() {
        statistics.stored("T", 0, 1, 1);
        statistics.sentBack("G", "T", false);

        assertThat(statistics.find("TOPIC_PUT_NUMS", "U")).isNull();
        assertThat(statistics.find("GROUP_GET_NUMS", "T@G")).isNull();
        assertThat(statistics.find("GROUP_GET_NUMS", "T")).isNull();
        assertThat(statistics.find("NO_SUCH_NUMS", "T")).isNull();
        assertThat(statistics.find("BROKER_PUT_NUMS", "other")).isNull();
        assertThat(statistics.find("SNDBCK_PUT_NUMS", "T@G")).isNotNull();
        assertThat(statistics.putTps("U")).isZero();
        assertThat(statistics.getTps("G", "U")).isZero();
    }

    @Test
    void deletedTopicsAndGroupsAreForgotten() {
        statistics.stored("T", 0, 1, 1);
        statistics.given("G", "T", 0, 1, 1);
        statistics.given("H", "U", 0, 1, 1);
        statistics.sentBack("H", "U", true);

        statistics.forgetTopic("T");
        statistics.forgetGroup("H");

        assertThat(statistics.find("TOPIC_PUT_NUMS", "T")).isNull();
        assertThat(statistics.find("GROUP_GET_NUMS", "T@G")).isNull();
        assertThat(statistics.find("GROUP_GET_SIZE", "U@H")).isNull();
        assertThat(statistics.find("SNDBCK_PUT_NUMS", "U@H")).isNull();
    }

    @Test
    void samplingEnds() {
        sampling.cancel();
        statistics.stored("T", 0, 1, 1);
        scheduler.advance(Duration.ofHours(2));

        assertThat(find("TOPIC_PUT_NUMS", "T").day()).isEqualTo(BrokerStats.Item.NOTHING);
    }

    @Test
    void noCountOfManyThreadsIsLost() throws Exception {
        int threads = 8;
        int rounds = 20_000;
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            running.add(pool.submit(() -> {
                for (int round = 0; round < rounds; round++) {
                    statistics.stored("T" + round % 7, 0, 1, 2);
                }
            }));
        }
        for (Future<?> task : running) {
            task.get(60, TimeUnit.SECONDS);
        }
        pool.shutdown();
        scheduler.advance(Duration.ofSeconds(10));

        long sum = 0;
        for (int i = 0; i < 7; i++) {
            sum += find("TOPIC_PUT_NUMS", "T" + i).minute().sum();
        }
        assertThat(sum).isEqualTo((long) threads * rounds);
        assertThat(find("BROKER_PUT_NUMS", "c").minute().sum()).isEqualTo((long) threads * rounds);
    }

    private BrokerStats find(String name, String key) {
        BrokerStats stats = statistics.find(name, key);
        if (stats == null) {
            throw new AssertionError(name + " " + key);
        }
        return stats;
    }

    @Test
    void groupThatFillsTheTableLeavesCountersForOthers() {
        Statistics shared = new Statistics(
                new Statistics.Names("c", group -> true, topic -> false), clock, 160, MemoryAccount.unlimited());
        for (int i = 0; i <= 160; i++) {
            shared.given("big", "t" + i, 0, 1, 1);
        }
        shared.given("small", "t0", 0, 1, 1);

        assertThat(shared.find("GROUP_GET_NUMS", "t160@big")).isNull();
        assertThat(shared.find("GROUP_GET_NUMS", "t0@small")).isNotNull();
    }
}
