package io.pharos.console.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.history.RateHistory.Point;
import io.pharos.protocol.internal.group.GetActivity.Answer;
import io.pharos.protocol.internal.group.GetActivity.Row;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RateHistoryTest {
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final int SAMPLES_PER_HOUR = 360;

    private final ManualClock clock = new ManualClock();
    private RateHistory history = new RateHistory(clock, RateHistory.MAX_BYTES);

    private static Row row(String name, long delivered, long lag) {
        return new Row(name, 1, 0, delivered, 0, 0, lag, 0, delivered);
    }

    /** A broker's response at the time of the next sample. */
    private Answer answer(long run, List<Row> groups, Row... topics) {
        long millis = Duration.ofNanos(clock.monotonicNanos()).plus(PERIOD).toMillis();
        return new Answer(run, millis, true, groups, List.of(topics));
    }

    private Answer groups(Row... rows) {
        return answer(1, List.of(rows));
    }

    private void sample(Map<String, Answer> answers, String... down) {
        clock.advance(PERIOD);
        history.add(new Partial<>(
                answers,
                Stream.of(down).map(name -> new Outcome(name, false, "down")).toList()));
    }

    private List<Point> of(String group) {
        return history.of(List.of(group), List.of(), RateHistory.RETENTION).value();
    }

    @Test
    void ratesAndLagAreSummedOverBrokersAndTheAgeIsTheHighest() {
        sample(Map.of("a", groups(row("g", 1_000, 0)), "b", groups(row("g", 0, 0))));
        assertThat(of("g")).isEmpty();

        sample(Map.of(
                "a", groups(new Row("g", 1, 0, 1_100, 30, 10, 5, 700, 1_040L)),
                "b", groups(new Row("g", 1, 0, 50, 0, 0, 2, 900, 50))));

        assertThat(of("g")).containsExactly(new Point(clock.wallMillis(), 10_000, true, 0, 15, 9, 2, 1, 7, 900));
    }

    @Test
    void teamsSelectionLacksWhatOtherGroupsDoInItsTopic() {
        sample(Map.of("a", groups()));
        sample(Map.of(
                "a",
                answer(
                        1,
                        List.of(row("own", 10, 1), row("other", 200, 40)),
                        new Row("orders", 1, 500, 210, 0, 0, 41, 0, 210))));

        assertThat(Stream.of(
                        history.of(List.of("own"), List.of("orders"), PERIOD),
                        history.ofTopic("orders", PERIOD),
                        history.ofCluster(PERIOD)))
                .map(found -> found.value().get(0))
                .extracting(Point::producedPerSecond, Point::deliveredPerSecond, Point::lag)
                .containsExactly(tuple(50f, 1f, 1L), tuple(50f, 21f, 41L), tuple(50f, 21f, 41L));
    }

    @Test
    void restartOrFailoverMakesNoSpikeAndIsMarked() {
        sample(Map.of("a", groups(row("g", 100, 0))));
        sample(Map.of("a", answer(2, List.of(row("g", 9_000, 3)))));
        sample(Map.of("a", answer(2, List.of(row("g", 9_010, 3)))));

        assertThat(of("g"))
                .extracting(Point::complete, Point::deliveredPerSecond, Point::lag)
                .containsExactly(tuple(false, 0f, 3L), tuple(true, 1f, 3L));
    }

    @Test
    void brokerThatIsDownKeepsItsNamesAndTheOthersAreStillCharted() {
        for (int i = 0; i < 2; i++) {
            sample(Map.of("a", groups(row("both", 0, 1)), "b", groups(row("both", 0, 2), row("onlyB", 0, 4))));
        }
        sample(Map.of("a", groups(row("both", 0, 1))), "b");

        assertThat(of("both"))
                .extracting(Point::complete, Point::lag)
                .containsExactly(tuple(true, 3L), tuple(false, 1L));
        assertThat(of("onlyB")).extracting(Point::lag).containsExactly(4L, 0L);
        assertThat(history.ofCluster(PERIOD).failures()).map(Outcome::target).containsExactly("b");
    }

    @Test
    void outageOfAllServersIsAGapAndForgetsNothing() {
        sample(Map.of("a", groups(row("g", 0, 1))));
        sample(Map.of("a", groups(row("g", 0, 1))));
        sample(Map.of(), "name servers");
        sample(Map.of("a", groups(row("g", 40, 1))));

        assertThat(of("g"))
                .extracting(
                        point -> clock.wallMillis() - point.timeMillis(),
                        Point::durationMillis,
                        Point::deliveredPerSecond)
                .containsExactly(tuple(20_000L, 10_000L, 0f), tuple(0L, 10_000L, 2f));
    }

    @Test
    void nextOwnerOfANameSeesNothingOfTheDeletedOne() {
        for (int i = 0; i < 2; i++) {
            sample(Map.of("a", groups(row("slow", 0, 9), row("quick", 0, 9)), "b", groups(row("slow", 0, 9))));
        }
        sample(Map.of("a", groups(new Row("quick", 2, 0, 0, 0, 0, 1, 0, 0))), "b");
        assertThat(of("slow")).isEmpty();
        sample(Map.of("a", groups(new Row("quick", 2, 0, 0, 0, 0, 1, 0, 0), row("slow", 0, 1))), "b");

        assertThat(of("quick")).extracting(Point::lag).containsExactly(1L, 1L);
        assertThat(of("slow")).extracting(Point::lag).containsExactly(1L);
    }

    @Test
    void jumpOfTheWallClockMovesThePointsAndLosesNone() {
        IntStream.range(0, 3).forEach(i -> sample(Map.of("a", groups(row("g", 0, i)))));

        for (long millis : List.of(1_000_000L, 4_000_000_000_000L)) {
            clock.jumpWallTo(millis);
            assertThat(of("g")).extracting(Point::timeMillis).containsExactly(millis - 10_000, millis);
        }
    }

    @Test
    void olderPointsKeepTheirMessagesAndTheirHighestLag() {
        for (int i = 0; i <= SAMPLES_PER_HOUR; i++) {
            sample(Map.of("a", groups(row("g", i < 20 ? 0 : 1_800, i == 20 ? 77 : 0))));
        }

        assertThat(of("g").get(1))
                .extracting(Point::durationMillis, Point::deliveredPerSecond, Point::lag)
                .containsExactly(180_000L, 10f, 77L);
        assertThat(of("g").stream().mapToLong(Point::durationMillis).sum()).isEqualTo(3_600_000);
        assertThat(history.ofCluster(Duration.ofMinutes(15)).value()).hasSize(90);
    }

    /** Memory is linear in the groups, so a hundredth of them shows it. */
    @Test
    void sixHoursOfTenThousandBusyGroupsFitAndIdleOnesCostNothing() {
        long highest = 0;
        for (int i = 0; i < 7 * SAMPLES_PER_HOUR; i++) {
            sampleMany(100, 100);
            highest = Math.max(highest, history.bytes());
        }

        assertThat(highest * 100).isLessThan(RateHistory.MAX_BYTES);
        assertThat(of("g0").stream().mapToLong(Point::durationMillis).sum())
                .isBetween(
                        RateHistory.RETENTION.toMillis(),
                        RateHistory.RETENTION.plusMinutes(3).toMillis());
    }

    @Test
    void atTheLimitEveryGroupKeepsAShorterHistory() {
        history = new RateHistory(clock, 100_000);
        for (int i = 0; i < 2 * SAMPLES_PER_HOUR; i++) {
            sampleMany(100, 0);
            assertThat(history.bytes()).isLessThanOrEqualTo(100_000);
        }

        assertThat(of("g99")).hasSameSizeAs(of("g0"));
        assertThat(of("g99").stream().mapToLong(Point::durationMillis).sum()).isBetween(1_800_000L, 7_000_000L);
    }

    private void sampleMany(int busy, int idle) {
        sample(Map.of(
                "a",
                answer(
                        1,
                        IntStream.range(0, busy + idle)
                                .mapToObj(i -> row("g" + i, 0, i < busy ? 1 : 0))
                                .toList())));
    }
}
