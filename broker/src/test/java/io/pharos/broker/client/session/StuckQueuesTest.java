package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.StuckQueues.Stuck;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.store.QueueName;
import io.pharos.testkit.LogLines;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StuckQueuesTest {
    private static final Duration SCAN_PERIOD = Duration.ofSeconds(15);

    private final ClientWorld world = new ClientWorld();
    private final Map<String, String> forbidden = new HashMap<>();
    private final StuckQueues queues = new StuckQueues(
            world.clients,
            1_000,
            Duration.ofSeconds(60),
            new StuckQueues.Rules(topic -> topic.equals("t") ? 2 : 0, (group, topic) -> forbidden.get(group)),
            world.clock,
            MemoryAccount.unlimited());
    private final FakeConnection first = world.connect();
    private final FakeConnection second = world.connect();

    /** Runs several scans, with the given pulls before each. */
    private void advance(int scans, Runnable pulls) {
        for (int i = 0; i < scans; i++) {
            first.markRead();
            second.markRead();
            pulls.run();
            world.clock.advance(SCAN_PERIOD);
            queues.look();
        }
    }

    @Test
    void aQueueThatIsPulledIsFineAndOneThatIsNotIsStuckAfterAMinute() {
        world.beat(first, "a", "g");
        advance(4, () -> queues.pulled("g", "t", 0, first.id()));
        assertThat(queues.found()).isEmpty();
        advance(1, () -> queues.pulled("g", "t", 0, first.id()));
        assertThat(queues.found()).containsExactly(new Stuck("g", "t", 1, 60, "no member has it"));

        advance(1, () -> queues.pulled("g", "t", 1, first.id()));
        assertThat(queues.found()).isEmpty();
    }

    @Test
    void pullConsumerMayLackThreads() {
        Membership polling = new Membership(
                "g",
                "CONSUME_ACTIVELY",
                "CLUSTERING",
                "CONSUME_FROM_LAST_OFFSET",
                false,
                new TreeMap<>(Map.of("t", Subscription.toTags("t", "*", 1))));
        world.beat(first, "a", 0, false, polling);
        queues.pulled("g", "t", 1, first.id());
        advance(6, () -> queues.pulled("g", "t", 0, first.id()));

        assertThat(queues.findings("g")).singleElement().asString().contains("queue[1]", "raise pullThreadNums");
    }

    @Test
    void reasonDescribesTheOwnersActivity() {
        world.beat(first, "a", "g");
        world.beat(second, "b", "g");
        queues.pulled("g", "t", 0, first.id());
        queues.pulled("g", "t", 1, second.id());
        advance(6, () -> queues.pulled("g", "t", 0, first.id()));
        assertThat(queues.found())
                .singleElement()
                .extracting(Stuck::reason)
                .asString()
                .startsWith("its owner, client[b], pulls nothing");

        queues.pulled("g", "t", 1, first.id());
        advance(6, () -> queues.pulled("g", "t", 0, first.id()));
        assertThat(queues.found())
                .singleElement()
                .extracting(Stuck::reason)
                .asString()
                .startsWith("its owner, client[a], pulls others");

        forbidden.put("g", "the group may not consume it");
        advance(1, () -> queues.pulled("g", "t", 0, first.id()));
        assertThat(queues.found()).singleElement().extracting(Stuck::reason).isEqualTo("the group may not consume it");
        assertThat(queues.findings("g"))
                .singleElement()
                .asString()
                .startsWith("queue[1] of topic[t] was not pulled for");
        assertThat(queues.findings("other")).isEmpty();
    }

    @Test
    void rejectionIsTheReasonUntilAPullIsServed() {
        world.beat(first, "a", "g");
        queues.pulled("g", "t", 0, first.id());
        queues.refused("made-up", "t", 0, first.id(), "no such group");
        advance(6, () -> {
            queues.pulled("g", "t", 1, first.id());
            queues.refused("g", "t", 0, first.id(), "the disk is broken");
        });
        assertThat(queues.found())
                .singleElement()
                .extracting(Stuck::reason)
                .isEqualTo("the last pull was refused: the disk is broken");
        assertThat(queues.pulled()).containsOnlyKeys("g");

        queues.pulled("g", "t", 0, first.id());
        advance(6, () -> queues.pulled("g", "t", 1, first.id()));
        assertThat(queues.found())
                .singleElement()
                .extracting(Stuck::reason)
                .asString()
                .startsWith("its owner, client[a], pulls others");
    }

    @Test
    void ownerWithoutTrafficIsReportedAsUnresponsive() {
        world.beat(first, "a", "g");
        queues.pulled("g", "t", 0, first.id());
        queues.pulled("g", "t", 1, first.id());
        for (int i = 0; i < 5; i++) {
            world.clock.advance(SCAN_PERIOD);
            queues.look();
        }
        assertThat(queues.found())
                .hasSize(2)
                .allSatisfy(stuck -> assertThat(stuck.reason()).isEqualTo("its owner, client[a], is unresponsive"));
    }

    @Test
    void aMemberOfABroadcastThatPullsNoMoreIsNotHiddenByTheOthers() {
        Membership broadcast = ClientWorld.broadcast("all");
        world.beat(first, "a", 0, false, broadcast);
        world.beat(second, "b", 0, false, broadcast);
        queues.pulled("all", "t", 0, second.id());
        advance(6, () -> {
            queues.pulled("all", "t", 0, first.id());
            queues.pulled("all", "t", 1, first.id());
            queues.pulled("all", "t", 1, second.id());
        });
        assertThat(queues.findings("all"))
                .singleElement()
                .asString()
                .startsWith("queue[0] of topic[t]")
                .contains("a member of the broadcast, client[b], pulls others");

        advance(1, () -> queues.refused("all", "t", 0, second.id(), "the disk is broken"));
        assertThat(queues.findings("all")).singleElement().asString().endsWith("the disk is broken");
        assertThat(queues.pulled().get("all"))
                .as("the queues by connection")
                .containsEntry(first.id(), Set.of(new QueueName("t", 0), new QueueName("t", 1)));
    }

    @Test
    void differentSubscriptionsAreReportedAsTheReason() {
        world.beat(first, "a", "g");
        world.beat(second, "b", 0, false, ClientWorld.member("g", Subscription.toTags("other", "*", 1)));
        advance(6, () -> queues.pulled("g", "t", 0, first.id()));
        assertThat(queues.found())
                .singleElement()
                .extracting(Stuck::reason)
                .asString()
                .contains("different topics");
    }

    @Test
    void timeWithoutMembersDoesNotCount() {
        world.beat(first, "a", "g");
        advance(1, () -> queues.pulled("g", "t", 0, first.id()));
        world.close(first);
        advance(10, () -> {});
        assertThat(queues.found()).isEmpty();

        world.beat(second, "b", "g");
        advance(4, () -> {});
        assertThat(queues.found()).isEmpty();
        advance(1, () -> {});
        assertThat(queues.found()).hasSize(2);
    }

    @Test
    void pullsAreTrackedEvenIfReportingIsDisabled() {
        StuckQueues unreported = new StuckQueues(
                world.clients,
                1_000,
                Duration.ZERO,
                new StuckQueues.Rules(topic -> 2, (group, topic) -> null),
                world.clock,
                MemoryAccount.unlimited());
        world.beat(first, "a", "g");
        unreported.pulled("g", "t", 1, first.id());
        unreported.pulled("gone", "t", 0, second.id());

        for (int i = 0; i < 10; i++) {
            world.clock.advance(unreported.period());
            unreported.look();
        }

        assertThat(unreported.found()).isEmpty();
        assertThat(unreported.pulled()).containsOnlyKeys("g");
        assertThat(unreported.pulled().get("g")).containsEntry(first.id(), Set.of(new QueueName("t", 1)));
    }

    @Test
    void itIsWrittenOnce() {
        try (LogLines lines = new LogLines(StuckQueues.class.getName())) {
            world.beat(first, "a", "g");
            advance(10, () -> queues.pulled("g", "t", 0, first.id()));
            assertThat(lines.of("queue not pulled")).hasSize(1);
        }
    }

    @Test
    void trackedQueuesAreLimitedWhateverAHeartbeatNames() {
        StuckQueues few = new StuckQueues(
                world.clients,
                20,
                Duration.ofSeconds(60),
                new StuckQueues.Rules(topic -> 1_024, (group, topic) -> null),
                world.clock,
                MemoryAccount.unlimited());
        Membership[] groups = IntStream.range(0, 50)
                .mapToObj(i -> ClientWorld.broadcast("g" + i))
                .toArray(Membership[]::new);
        world.beat(first, "a", 0, false, groups);
        try (LogLines lines = new LogLines(StuckQueues.class.getName())) {
            for (int i = 0; i < 6; i++) {
                few.look();
                world.clock.advance(SCAN_PERIOD);
            }
            assertThat(few.found()).as("half of the capacity").hasSize(10);
            assertThat(lines.of("too many queues, the scan for stuck queues is incomplete"))
                    .singleElement()
                    .asString()
                    .contains("lookedAt=[10]");
        }

        for (int queueId = 0; queueId < 1_024; queueId++) {
            few.pulled("g9", "t", queueId, first.id());
        }
        assertThat(few.pulled().get("g9"))
                .as("the other half")
                .hasEntrySatisfying(first.id(), queues -> assertThat(queues).hasSize(10));
    }
}
