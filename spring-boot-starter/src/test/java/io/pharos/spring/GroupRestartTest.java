package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.LaneDescription;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.client.message.Message;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.suite.internal.Tags;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A restart with a {@link DeclaredGroup} keeps what an operator has changed. */
@Tag(Tags.INTEGRATION)
class GroupRestartTest extends RestartFixture {
    private static final String KEYS = "key.max.inflight";
    private static final String PERCENT = "lane.percent";
    private static final String VERIFY_ONLY = "pharos.admin.auto-create=false";

    private final String base = group + "-base";
    private final DeclaredGroup plain = DeclaredGroup.named(group);

    static class Listener {
        final Set<String> seen = ConcurrentHashMap.newKeySet();

        @PharosListener(topics = "${topic}", group = "${group}")
        void on(String text) {
            seen.add(text);
        }
    }

    /** The same on all running brokers. */
    private GroupConfig stored() {
        List<GroupConfig> copies =
                Survey.of(operator, Scope.ALL, broker -> broker.groups().get(group)).value().values().stream()
                        .distinct()
                        .toList();
        assertThat(copies).hasSize(1);
        return copies.get(0);
    }

    private void set(String attribute, String value) {
        admin.groups().updateAttributes(group, Map.of(attribute, value), Set.of());
    }

    private void promote() {
        succeeds(new LaneAdmin(operator).promote(Scope.ALL, group));
    }

    private void consume(String name) {
        Survey.of(operator, Scope.ALL, broker -> {
                    broker.commit(name, topic, 0, 0);
                    return true;
                })
                .requireComplete();
    }

    /** Without a record, the lane is as a release before 1.4 has left it. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "false, true"})
    void promotedLaneGetsAllMessagesAfterARestart(boolean isRecorded, boolean hasKeys) {
        admin.groups().create(base, 16, hasKeys ? Map.of(KEYS, "4") : Map.of());
        ApplicationContextRunner canary = declaring(DeclaredGroup.named(base), plain.asLaneOf(base, 5));
        if (!isRecorded) {
            admin.groups().create(group, 16, plain.asLaneOf(base, 5).attributes());
        }
        consume(base);
        (isRecorded ? canary : declaring()).withBean(Listener.class).run(context -> {
            set(PERCENT, "100");
            await().untilAsserted(() -> assertThat(admin.groups().lanes(base))
                    .map(LaneDescription::state)
                    .contains("open"));
            send("canary");
            await().until(() -> context.getBean(Listener.class).seen.contains("canary"));
            promote();
            admin.groups().delete(base);
        });

        for (ApplicationContextRunner instance : List.of(canary.withPropertyValues(VERIFY_ONLY), canary, canary)) {
            instance.withBean(Listener.class).run(context -> {
                assertThat(context).hasNotFailed();
                assertThat(stored().attributes()).isEqualTo(hasKeys ? Map.of(KEYS, "4") : Map.of());
                List<String> sent = IntStream.range(0, 20)
                        .mapToObj(i -> System.identityHashCode(context) + "-" + i)
                        .toList();
                sent.forEach(text -> context.getBean(PharosTemplate.class).send(Message.of(topic, text)));
                await().until(() -> context.getBean(Listener.class).seen.containsAll(sent));
            });
        }
    }

    @Test
    void onlyTheChangedFieldHasItsEffectAlsoInARollback() {
        DeclaredGroup first = plain.withMaxRetries(3).withAttribute(KEYS, "4").withAttribute("priority.factor", "10");
        start(first);
        admin.groups().setMaxRetries(group, 7);
        admin.groups().updateAttributes(group, Map.of(KEYS, "8"), Set.of("priority.factor"));
        GroupConfig changed = stored();

        start(first);
        declaring(first)
                .withPropertyValues(VERIFY_ONLY)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(stored()).isEqualTo(changed);

        DeclaredGroup second = first.withAttribute(KEYS, "2");
        declaring(second)
                .withPropertyValues(VERIFY_ONLY)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("'pharos group update " + group + " --attribute key.max.inflight=2'"));
        start(second);
        assertThat(stored().attributes()).isEqualTo(Map.of(KEYS, "2"));
        start(first);
        assertThat(stored().attributes()).isEqualTo(Map.of(KEYS, "4"));
        assertThat(stored().retryMaxTimes()).isEqualTo(7);
    }

    @Test
    void orderThatAnOperatorHasEndedReturnsWhenItIsDeclaredAgain() {
        start(plain.withOrder());
        admin.groups().setOrdered(group, false);
        start(plain.withOrder());
        assertThat(stored().consumeMessageOrderly()).isFalse();

        start(plain);
        start(plain.withOrder());
        assertThat(stored().consumeMessageOrderly()).isTrue();
    }

    @Test
    void applicationThatOnlyNamesTheGroupDoesNotMakeAnotherDeclarationNew() {
        start(plain.withMaxRetries(3));
        admin.groups().setMaxRetries(group, 7);
        start(plain);
        start(plain.withMaxRetries(3));
        assertThat(stored().retryMaxTimes()).isEqualTo(7);
    }

    @Test
    void laneKeepsItsRuleAndStaysClosed() {
        DeclaredGroup lane = plain.asLaneOf(base, 5);
        start(DeclaredGroup.named(base).withMaxRetries(3), lane);
        admin.groups().updateAttributes(group, Map.of("lane.match", "env=gray"), Set.of(PERCENT));
        admin.groups().closeLane(group);

        start(lane);
        start(lane.withMaxRetries(5));
        assertThat(stored().attributes())
                .isEqualTo(Map.of("lane.of", base, "lane.match", "env=gray", "lane.closed", "true"));
        assertThat(stored().retryMaxTimes()).isEqualTo(5);
        start(plain.asLaneOf(base, 20));
        assertThat(stored().attributes()).isEqualTo(Map.of("lane.of", base, PERCENT, "20", "lane.closed", "true"));
    }

    /** Its listener would otherwise create an ordinary group, which gets every message. */
    @Test
    void deletedLaneIsCreatedAsALane() {
        start(DeclaredGroup.named(base), plain.asLaneOf(base, 5));
        admin.groups().delete(group);

        declaring(plain.asLaneOf(base, 5))
                .withPropertyValues(VERIFY_ONLY)
                .run(context -> assertThat(context).hasFailed());
        start(plain.asLaneOf(base, 5));
        assertThat(stored().attributes()).isEqualTo(plain.asLaneOf(base, 5).attributes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void changedShareEndsAPromotionOnlyWhileTheBaseGroupIsInUse(boolean isBaseDeleted) {
        start(DeclaredGroup.named(base), plain.asLaneOf(base, 5));
        List.of(base, group).forEach(this::consume);
        promote();
        if (isBaseDeleted) {
            admin.groups().delete(base);
        }

        start(DeclaredGroup.named(base), plain.asLaneOf(base, 20));
        assertThat(stored().attributes())
                .isEqualTo(isBaseDeleted ? Map.of() : plain.asLaneOf(base, 20).attributes());
    }

    @Test
    void laneWithoutARecordKeepsItsShareUntilTheDeclarationChanges() {
        admin.groups().create(base, 16, Map.of());
        admin.groups().create(group, 7, plain.asLaneOf(base, 50).attributes());
        consume(group);
        DeclaredGroup lane = plain.withMaxRetries(3).asLaneOf(base, 5);

        declaring(lane)
                .withPropertyValues(VERIFY_ONLY)
                .run(context -> assertThat(context).hasNotFailed());
        start(lane);
        assertThat(stored().attributes()).containsEntry(PERCENT, "50");
        start(lane.asLaneOf(base, 10));
        assertThat(stored().attributes()).containsEntry(PERCENT, "10");
        assertThat(stored().retryMaxTimes()).isEqualTo(7);
    }

    @Test
    void usedGroupWithoutARecordGetsItsOrderAndWhatItLacks() {
        admin.groups().create(group, 16, Map.of(KEYS, "4"));
        admin.groups().create(base, 16, Map.of());
        List.of(base, group).forEach(this::consume);

        start(
                plain.withMaxRetries(3).withAttribute(KEYS, "1"),
                DeclaredGroup.named(base).withOrder());
        assertThat(stored().attributes()).isEqualTo(Map.of(KEYS, "1"));
        assertThat(stored().retryMaxTimes()).isEqualTo(3);
        assertThat(admin.groups().isOrdered(base)).isTrue();
    }

    @Test
    void brokerGroupThatWasDownGetsTheDeclarationAndTheOperatorsChange() throws Exception {
        startOwnCluster("a", "b");
        start(DeclaredGroup.named(base), plain.asLaneOf(base, 5));
        stopBroker("b");
        start(plain.asLaneOf(base, 20).withMaxRetries(3));
        set(PERCENT, "50");
        start(plain.asLaneOf(base, 20).withMaxRetries(3));
        startBroker("b");
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(stored().attributes()).containsEntry(PERCENT, "50"));

        stopBroker("a");
        start(plain.asLaneOf(base, 20).withMaxRetries(3));
        assertThat(stored().attributes()).containsEntry(PERCENT, "50");
        assertThat(stored().retryMaxTimes()).isEqualTo(3);
    }

    @Test
    void brokerThatHasMissedADeclarationFollowsTheOtherOne() throws Exception {
        startOwnCluster("a", "b");
        start(DeclaredGroup.named(base), plain.asLaneOf(base, 5));
        GroupConfig before = stored();
        start(plain.asLaneOf(base, 20));
        set(PERCENT, "50");

        broker("a").putGroup(before);
        start(plain.asLaneOf(base, 20));
        assertThat(stored().attributes()).containsEntry(PERCENT, "50");

        promote();
        broker("b").call(new DeleteGroup(group, true));
        start(plain.asLaneOf(base, 20));
        assertThat(stored().attributes()).isEmpty();
    }

    @Test
    void unchangedDeclarationWritesNothing() throws Exception {
        startOwnCluster("a");
        start(plain.withOrder());
        GroupTable table = broker("a").groupTable();
        start(plain.withOrder());
        assertThat(broker("a").groupTable()).isEqualTo(table);
    }
}
