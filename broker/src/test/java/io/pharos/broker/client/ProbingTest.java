package io.pharos.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that fall silent, over the clock. */
class ProbingTest {
    private final ClientWorld world = new ClientWorld();
    private final List<FakeConnection> joined = new ArrayList<>();

    private static Duration seconds(double seconds) {
        return Duration.ofMillis((long) (seconds * 1_000));
    }

    /** A member that has shown that it answers. Those before it are heard of at the same time. */
    private FakeConnection join(String clientId, String group) {
        FakeConnection connection = world.connect();
        joined.add(connection);
        world.beat(connection, clientId, group);
        world.pass(seconds(0.5));
        world.answer(connection);
        joined.forEach(FakeConnection::hear);
        return connection;
    }

    @Test
    void aSilentMemberIsAskedAfterFiveSecondsAndGoneAfterTen() {
        FakeConnection connection = join("a", "g");
        FakeConnection witness = join("b", "g");
        world.lock(connection, "a", "g", 1);
        world.pass(seconds(4.9));
        assertThat(world.asked).isEmpty();
        world.pass(seconds(0.7));
        assertThat(world.asked).containsOnlyKeys(connection.id(), witness.id());
        world.answer(witness);
        int before = world.timesTold(witness);
        world.pass(seconds(4.2));
        assertThat(world.ids("g")).containsExactly("a", "b");

        world.pass(seconds(0.8));

        assertThat(world.ids("g")).containsExactly("b");
        assertThat(world.happened).endsWith("left g a SILENT");
        assertThat(world.timesTold(witness)).isEqualTo(before + 1);
        assertThat(world.lock(witness, "b", "g", 1))
                .as("the silent member still trusts its lock")
                .isZero();
    }

    @Test
    void nobodyIsAskedWhileManyComeButEachOnceSoonAfter() {
        // Just before a round of looks.
        world.pass(seconds(0.49));
        FakeConnection connection = world.connect();
        world.beat(connection, "a", "g");
        world.pass(seconds(0.4));
        assertThat(world.asked).isEmpty();

        world.pass(seconds(0.6));
        assertThat(world.asked).containsOnlyKeys(connection.id());
        world.answer(connection);
        world.pass(seconds(4));

        assertThat(world.asked).isEmpty();
    }

    @Test
    void whatItLocksBeforeItIsKnownToBeBackIsFreeWhenItLeaves() {
        FakeConnection connection = join("a", "g");
        for (Runnable wayOut : List.<Runnable>of(
                () -> world.clients.unregister("a", null, "g", connection),
                () -> world.beat(connection, "a", "other"))) {
            world.beat(connection, "a", "g");
            world.pass(seconds(11));
            assertThat(world.ids("g")).isEmpty();
            assertThat(world.lock(connection, "a", "g", 1)).isOne();
            wayOut.run();
            world.pass(seconds(36));
            assertThat(world.locks.size()).isZero();
        }
    }

    @Test
    void itIsBackWithItsFirstSignOfLifeAndStillHasItsLocks() {
        FakeConnection connection = join("a", "g");
        world.lock(connection, "a", "g", 1);
        world.pass(seconds(11));
        assertThat(world.ids("g")).isEmpty();

        connection.hear();
        world.pass(seconds(0.5));

        assertThat(world.ids("g")).containsExactly("a");
        assertThat(world.memberOn(connection, "g").subscribed("t").known()).isTrue();
        assertThat(world.locks.size()).isOne();
    }

    @Test
    void itsAnswerBringsItBackAtOnceAndSoDoesAHeartbeat() {
        FakeConnection first = join("a", "g");
        FakeConnection second = join("b", "g");
        world.pass(seconds(11));
        assertThat(world.ids("g")).isEmpty();

        world.answer(first);
        assertThat(world.ids("g")).containsExactly("a");
        world.beat(second, "b", "g");
        assertThat(world.ids("g")).containsExactly("a", "b");
    }

    @Test
    void whatItSaysInItsHeartbeatIsWhereItIsBack() {
        FakeConnection connection = join("a", "g");
        world.pass(seconds(11));

        world.beat(connection, "a", "other");

        assertThat(world.ids("g")).isEmpty();
        assertThat(world.ids("other")).containsExactly("a");
    }

    @Test
    void oneThatNeverAnswersIsNotJudgedByItsSilenceButByItsHeartbeats() {
        FakeConnection connection = world.connect();
        world.beat(connection, "a", "g");
        world.pass(seconds(119));
        assertThat(world.ids("g")).containsExactly("a");

        world.pass(seconds(2));

        assertThat(world.happened).containsExactly("joined g a", "left g a EXPIRED");
        assertThat(connection.isOpen()).as("it has to say anew who it is").isFalse();
        assertThat(world.clients.size()).isZero();
    }

    @Test
    void itIsKnownThatAConnectionAnswersWhateverGroupsItsClientIsIn() {
        FakeConnection connection = join("a", "g");
        world.clients.unregister("a", null, "g", connection);
        world.pass(Duration.ofMinutes(3));
        assertThat(connection.isOpen())
                .as("who is in no group owes no heartbeat")
                .isTrue();

        world.beat(connection, "a", "other");
        world.pass(seconds(11));

        assertThat(world.happened).endsWith("left other a SILENT");
    }

    @Test
    void aPauseOfThisProcessIsHeldAgainstNobody() {
        FakeConnection connection = join("a", "g");
        world.pass(seconds(5.5));
        assertThat(world.asked).containsOnlyKeys(connection.id());

        world.clock.advance(Duration.ofMinutes(10));
        world.pass(seconds(0.1));
        assertThat(world.ids("g")).as("its answer waits to be read").containsExactly("a");
        world.answer(connection);
        world.pass(seconds(4));

        assertThat(world.happened).containsExactly("joined g a");
    }

    @Test
    void pausesThatComeAgainAndAgainHideNobodysSilence() {
        join("a", "g");
        for (int i = 0; i < 8; i++) {
            world.clock.advance(seconds(2));
            world.pass(seconds(1.5));
        }
        assertThat(world.ids("g")).isEmpty();
    }

    /** Clients that join one after the other, so that they are asked at different times. */
    private List<FakeConnection> joinApart(int number, String group) {
        List<FakeConnection> there = new ArrayList<>();
        for (int i = 0; i < number; i++) {
            FakeConnection connection = world.connect();
            world.beat(connection, group + i, group);
            there.add(connection);
            passWith(there, 0.5);
        }
        return there;
    }

    /** Time passes in which some do nothing but answer. */
    private void passWith(List<FakeConnection> answering, double seconds) {
        for (double passed = 0; passed < seconds; passed += 0.1) {
            world.pass(seconds(0.1));
            answering.forEach(world::answer);
        }
    }

    @Test
    void halfOfAllThatFreezeTogetherAreGoneAsSoonAsOne() {
        List<FakeConnection> living = joinApart(6, "g");
        List<FakeConnection> frozen = List.copyOf(living.subList(0, 3));
        living.removeAll(frozen);

        passWith(living, 11);

        assertThat(world.ids("g")).containsExactly("g3", "g4", "g5");
    }

    @Test
    void oneThatIsLeftOfFiveIsBelievedInThatTheOthersAreGone() {
        List<FakeConnection> living = joinApart(5, "g");

        passWith(List.of(living.get(4)), 12);

        assertThat(world.ids("g")).containsExactly("g4");
    }

    @Test
    void whenHardlyAnybodyIsHeardNobodyIsTakenForGoneForAWhile() {
        List<FakeConnection> all = joinApart(21, "g");
        FakeConnection here = all.get(20);
        passWith(all, 10);
        for (int i = 0; i < 68; i++) {
            here.hear();
            passWith(List.of(here), 0.5);
            assertThat(world.ids("g")).as("after " + i + " half seconds").hasSize(21);
        }
        passWith(List.of(here), 7);
        assertThat(world.ids("g")).containsExactly("g20");
    }

    @Test
    void theOperatingSystemIsToNoticeTheLossOfAClientsHostToo() {
        FakeConnection connection = world.connect();
        world.beat(connection, "a", "g");
        assertThat(connection.lossWithin).isEqualTo(ClientSettings.DEFAULT.lossWithin());
    }

    @Test
    void theOperatingSystemBelievesNoSoonerThanThisBrokerThatAllWhoAnswerAreGone() {
        FakeConnection answering = world.connect();
        FakeConnection mute = world.connect();
        world.beat(answering, "a", "g");
        world.beat(mute, "b", "g");
        world.pass(seconds(1));
        world.answer(answering);

        assertThat(answering.lossWithin).isEqualTo(seconds(40));
        assertThat(mute.lossWithin).isEqualTo(seconds(10));
    }

    /** Where silence is judged otherwise; a client without heartbeats is gone after a time. */
    private static ClientWorld worldOf(double probeAfter, double lostAfter, Duration expiry) {
        return new ClientWorld(new ClientSettings(
                seconds(probeAfter),
                seconds(lostAfter),
                expiry,
                Duration.ZERO,
                seconds(0.2),
                seconds(30),
                false,
                false,
                1L << 20));
    }

    @Test
    void silenceIsBorneForAsLongAsTheOriginalBearsItWhereThatIsWanted() {
        ClientWorld patient = worldOf(5, 120, Duration.ofMinutes(10));
        FakeConnection connection = patient.connect();
        patient.beat(connection, "a", "g");
        patient.pass(seconds(1));
        patient.answer(connection);
        patient.pass(seconds(119));
        assertThat(patient.ids("g")).containsExactly("a");

        patient.pass(seconds(2));

        assertThat(patient.happened).endsWith("left g a SILENT");
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "0, 10", "0, 0"})
    void nobodyIsAskedWhereSilenceMeansNothing(double probeAfter, double lostAfter) {
        ClientWorld calm = worldOf(probeAfter, lostAfter, Duration.ofMinutes(2));
        FakeConnection connection = calm.connect();
        calm.beat(connection, "a", "g");
        calm.pass(seconds(110));

        assertThat(calm.asked).isEmpty();
        assertThat(connection.lossWithin).isNull();
        assertThat(calm.ids("g")).containsExactly("a");
        calm.pass(seconds(11));
        assertThat(calm.ids("g")).isEmpty();
    }
}
