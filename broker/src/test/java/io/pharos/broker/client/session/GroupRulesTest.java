package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.GroupFixture;
import io.pharos.broker.client.session.PullGroups.Rights;
import io.pharos.broker.client.session.PullGroups.Subscribed;
import io.pharos.broker.client.session.RetryGroups.Retry;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.LogLimiter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupRulesTest {
    @TempDir
    private Path folder;

    private final List<Runnable> later = new ArrayList<>();

    @AutoClose
    private GroupFixture broker;

    private GroupRules rules;

    @BeforeEach
    void open() throws IOException {
        open(true);
    }

    private void open(boolean autoCreate) throws IOException {
        broker = new GroupFixture(folder, autoCreate);
        rules = rules(later::add);
    }

    private final MemoryBudget memory = MemoryBudget.unlimited();

    private GroupRules rules(Executor creating) {
        return new GroupRules(
                broker.groups,
                broker.clients,
                broker.locks,
                creating,
                new LogLimiter(broker.clock, "groups", Duration.ofSeconds(10), 20),
                memory);
    }

    private static GroupConfig config(String name, boolean consume, boolean broadcast, int queues, int times) {
        return new GroupConfig(
                name, consume, true, broadcast, false, queues, times, 0, 1, true, 0, 15, Map.of(), new TreeMap<>());
    }

    @Test
    void aGroupMayWhatItsSettingsSay() {
        broker.groups.put(config("closed", false, true, 1, 16));
        broker.groups.put(config("alone", true, false, 3, 5));

        assertThat(rules.rightsOf("closed", "t")).isEqualTo(new Rights(false, true, true));
        assertThat(rules.rightsOf("alone", "t")).isEqualTo(new Rights(true, false, true));
        assertThat(rules.of("alone")).isEqualTo(new Retry(3, 5, false));
    }

    @Test
    void whatOneMemberPassesOverAndAnotherWantsIsCounted() {
        broker.join(1, GroupFixture.member("g", Subscription.toTags("t", "red", 1)), 0, false);
        broker.join(2, GroupFixture.member("g", Subscription.toTags("t", "red || blue", 1)), 0, false);
        Subscribed red = Objects.requireNonNull(rules.subscribed("g", "t", 1));
        Subscribed both = Objects.requireNonNull(rules.subscribed("g", "t", 2));
        for (String tag : List.of("red", "blue", "blue", "green")) {
            assertThat(red.tags().matches(tag.hashCode())).isEqualTo(tag.equals("red"));
            assertThat(both.tags().matches(tag.hashCode())).isEqualTo(!tag.equals("green"));
        }
        ConsumerGroup group = Objects.requireNonNull(broker.clients.group("g"));
        assertThat(group.passedOver()).isEqualTo(2);
        assertThat(group.differences().get(0)).startsWith("2 messages were skipped");

        broker.join(3, GroupFixture.member("g", Subscription.toTags("t", "*", 1)), 0, false);
        Objects.requireNonNull(rules.subscribed("g", "t", 1)).tags().matches("green".hashCode());
        assertThat(Objects.requireNonNull(broker.clients.group("g")).passedOver())
                .isEqualTo(3);
    }

    @Test
    void aNewGroupIsUsedAtOnceAndStoredByAnotherThread() {
        assertThat(rules.rightsOf("new", "t")).isEqualTo(new Rights(true, true, true));
        assertThat(broker.groups.find("new")).isNull();
        assertThat(rules.of("new")).isEqualTo(new Retry(1, 16, false));
        assertThat(later).as("once for all who use it meanwhile").hasSize(1);

        later.forEach(Runnable::run);
        assertThat(broker.groups.find("new")).isEqualTo(GroupConfig.of("new"));
    }

    @Test
    void madeUpNamesDoNotUseUpTheGroupsThatThereMayBe() {
        for (int i = 0; i < 26_000; i++) {
            assertThat(rules.rightsOf("made-up-" + i, "t").consume()).isTrue();
        }
        assertThat(later).as("others need the threads that create them").hasSize(1);
        int before = broker.groups.all().size();
        later.forEach(Runnable::run);
        assertThat(broker.groups.all()).hasSize(before + 25_000);
        assertThat(rules.rightsOf("made-up-25999", "t").consume()).isTrue();
        assertThat(later).as("nothing more to create").hasSize(1);

        memory.creationRequests().note("groups", "other", "user small");
        rules.rightsOf("other", "t");
        later.forEach(Runnable::run);
        assertThat(broker.groups.contains("other")).as("the reserve").isTrue();
    }

    @Test
    void aGroupThatFoundNoThreadIsCreatedWithItsNextUse() {
        boolean[] full = {true};
        GroupRules busy = rules(task -> {
            if (full[0]) {
                throw new RejectedExecutionException("full");
            }
            task.run();
        });
        assertThat(busy.of("new")).isEqualTo(new Retry(1, 16, false));
        assertThat(broker.groups.find("new")).isNull();
        full[0] = false;
        assertThat(busy.of("new")).isEqualTo(new Retry(1, 16, false));
        assertThat(broker.groups.find("new")).isNotNull();
    }

    @Test
    void aGroupThatMayNotBeCreatedIsRefusedByName() throws IOException {
        assertThatThrownBy(() -> rules.of("../../x"))
                .isInstanceOfSatisfying(
                        RequestFailed.class,
                        refused -> assertThat(refused.code()).isEqualTo(26))
                .hasMessageContaining("../../x");
        broker.close();
        open(false);
        assertThatThrownBy(() -> rules.rightsOf("new", "t"))
                .isInstanceOfSatisfying(
                        RequestFailed.class,
                        refused -> assertThat(refused.code()).isEqualTo(26))
                .hasMessageContaining("autoCreateSubscriptionGroup");
        assertThat(later).isEmpty();
    }

    private Subscribed subscribed(String topic, long connection) {
        return Objects.requireNonNull(rules.subscribed("g", topic, connection));
    }

    @Test
    void eachMemberHasItsOwnSelection() {
        broker.join(1, GroupFixture.member("g", Subscription.toTags("t", "a || b", 7)), 0, false);
        broker.join(2, GroupFixture.member("g", Subscription.toTags("t", "*", 9)), 0, false);

        Subscribed first = subscribed("t", 1);
        assertThat(first.known()).isTrue();
        assertThat(first.version()).isEqualTo(7);
        assertThat(first.tags().matches("a".hashCode())).isTrue();
        assertThat(first.tags().matches("c".hashCode())).isFalse();
        assertThat(rules.subscribed("g", "t", 1)).as("made once").isSameAs(first);
        assertThat(subscribed("t", 2).tags().isAll()).isTrue();
        assertThat(subscribed("other", 2).known()).isFalse();
    }

    @Test
    void nothingIsKnownOfAMemberThatNeverSaidItsSubscriptions() {
        broker.join(1, GroupFixture.member("g"), 77, true);

        assertThat(rules.subscribed("g", "t", 1)).isNull();
        assertThat(rules.subscribed("g", "t", 2)).isNull();
        assertThat(rules.subscribed("none", "t", 1)).isNull();
    }

    @Test
    void aMemberWhoseHeartbeatLeavesItsSubscriptionsOutGoesOnWithThoseOfBeforeARestart() {
        Membership before = GroupFixture.member("g", Subscription.toTags("t", "a", 7));
        broker.clients.expect(List.of(new Away("client1", before, Set.of())));
        assertThat(subscribed("t", 1).version()).isEqualTo(7);

        broker.join(1, GroupFixture.member("g"), 77, true);

        assertThat(subscribed("t", 1).version()).isEqualTo(7);
    }

    @Test
    void aSelectionWithoutHashesIsReadFromItsExpression() {
        Subscription bare = new Subscription("t", "a||b", new TreeSet<>(Set.of("a", "b")), List.of(), 1, "TAG", false);
        broker.join(1, GroupFixture.member("g", bare), 0, false);

        Subscribed subscribed = subscribed("t", 1);
        assertThat(subscribed.tags().matches("b".hashCode())).isTrue();
        assertThat(subscribed.tags().matches("c".hashCode())).isFalse();
    }

    @Test
    void whatAGroupWithALockedQueueGivesUpIsNotTriedAgain() {
        broker.groups.put(GroupConfig.of("g"));
        LockQueues wish =
                new LockQueues(false, "g", "client1", new TreeSet<>(Set.of(new MessageQueue("t", "b", 0))), false);
        assertThat(broker.locks.lock(wish, new FakeConnection(1, broker.clock))).hasSize(1);

        assertThat(rules.of("g").ordered()).isTrue();
    }
}
