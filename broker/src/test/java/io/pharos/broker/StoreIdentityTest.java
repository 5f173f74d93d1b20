package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.state.topic.TopicsFeature;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.pull.ContinuedPull;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores that are renamed, cloned, lost and found again, with fixed roles and under a controller. */
@Tag(Tags.INTEGRATION)
class StoreIdentityTest {
    @TempDir
    private Path directory;

    private GroupRig group;

    @AfterEach
    void stop() {
        group.close();
    }

    private Broker start(int number, String name) throws Exception {
        return group.start(
                number, "brokerName", name, "minInSyncReplicas", "1", "maxHashSlotNum", "100", "maxIndexNum", "400");
    }

    /** Starts a store that a controller would not elect by itself. */
    private Broker force(int number, boolean isControlled) throws Exception {
        Broker broker = start(number, "b");
        if (isControlled) {
            group.elect(
                    Long.parseLong(
                            await().until(() -> group.info(broker).get("pharosReplicaId"), id -> !id.equals("0"))),
                    true);
            group.awaitServing(broker);
        }
        return broker;
    }

    private Broker fill(Broker broker, int count) {
        for (int i = 0; i < count; i++) {
            group.sendUntilStored(broker, "m" + i);
        }
        return group.registered(broker);
    }

    private List<RosterEntry> members() {
        return group.roster().groups().stream()
                .filter(entry -> entry.state() == RosterEntry.State.MEMBER)
                .toList();
    }

    private static PullMessage pull(String consumers, long offset) {
        return new PullMessage(
                true, consumers, "T", 0, offset, 32, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null);
    }

    private long nextOffset(Broker broker, Request pull) throws Exception {
        return PullMessage.Answer.from(group.rig.ask(broker, pull).ext()).nextOffset();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void returningStoreSendsConsumersToTheirGroupsOffsets(boolean isControlled) throws Exception {
        group = new GroupRig(directory, isControlled);
        try (Broker first = fill(start(0, "b"), 6)) {
            for (String consumers : List.of("ahead", "behind", "java")) {
                group.rig.ask(first, new CreateGroup(GroupConfig.of(consumers)));
                group.commit(first, consumers, 2);
            }
        }
        group.setClockAhead(Duration.ofDays(2));
        try (Broker empty = fill(force(1, isControlled), 4)) {
            assertThat(nextOffset(empty, pull("ahead", 2))).isZero();
            assertThat(members().get(0).lostStore()).isNotNull();
        }

        Broker back = force(0, isControlled);
        group.rig.oneWay(back, new UpdateConsumerOffset("ahead", "T", 0, 4));
        assertThat(nextOffset(back, pull("ahead", 4))).isEqualTo(2);
        assertThat(nextOffset(back, pull("behind", 0))).isEqualTo(2);
        assertThat(nextOffset(back, new ContinuedPull(pull("java", 4), "abc"))).isEqualTo(2);
        assertThat(nextOffset(back, pull("ahead", 2))).isEqualTo(6);
        assertThat(members().get(0).lostStore()).isNull();
    }

    @Test
    void commitsBeforeTheNameServersReturnAreUndone() throws Exception {
        group = new GroupRig(directory, false);
        try (Broker first = fill(start(0, "b"), 6)) {
            group.rig.ask(first, new CreateGroup(GroupConfig.of("g")));
            group.commit(first, "g", 2);
        }
        fill(start(1, "b"), 4).close();
        group.nameServer().stop();

        Broker back = start(0, "b");
        group.commit(back, "g", 4);
        group.nameServer().start();
        await().until(() -> group.offset(back, "g") == 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void renameNeedsNoCommandAndIsNoBreak(boolean isControlled) throws Exception {
        group = new GroupRig(directory, isControlled);
        fill(start(0, "home"), 3).close();
        int number = 0;
        for (String name : List.of("office", "home")) {
            Files.move(group.directory(number), group.directory(++number));
            try (Broker renamed = group.registered(start(number, name))) {
                group.awaitServing(renamed);
                assertThat(nextOffset(renamed, pull("g", 1))).isEqualTo(3);
                assertThat(members())
                        .singleElement()
                        .returns(name, RosterEntry::name)
                        .returns(null, RosterEntry::lostStore);
                await().untilAsserted(() -> assertThat(renamed.features()
                                .feature(TopicsFeature.class)
                                .table()
                                .all())
                        .containsKey(name)
                        .doesNotContainKey(name.equals("home") ? "office" : "home"));
            }
        }
    }

    @Test
    void renamedGroupKeepsItsReplicasAndFailsOver() throws Exception {
        group = new GroupRig(directory, true);
        try (Broker master = fill(start(0, "old"), 3);
                Broker slave = start(1, "old")) {
            group.awaitCaughtUp(master, slave);
        }
        Broker master = group.registered(start(0, "b"));
        Broker slave = start(1, "b");
        group.awaitId(slave, 2);
        group.awaitSlaves(master, 1);
        group.elect(2, false);
        group.awaitServing(slave);

        assertThat(nextOffset(slave, pull("g", 1))).isEqualTo(3);
        assertThat(members())
                .singleElement()
                .returns("", entry -> entry.master().change());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cloneIsRefusedUntilItStartsEmpty(boolean isControlled) throws Exception {
        group = new GroupRig(directory, isControlled);
        fill(start(0, "b"), 1).close();
        group.copy(0, 1);
        group.registered(start(0, "b"));

        try (Broker clone = start(1, "clone")) {
            await().untilAsserted(() ->
                    assertThat(group.info(clone).toString()).contains("copy of the store of b", "empty directory"));
            assertThat(members()).map(RosterEntry::name).containsExactly("b");
        }
        group.wipe(1);
        group.registered(start(1, "clone"));
        await().untilAsserted(() -> assertThat(members()).map(RosterEntry::name).containsExactly("b", "clone"));
        assertThat(group.roster().clones()).isEmpty();
    }
}
