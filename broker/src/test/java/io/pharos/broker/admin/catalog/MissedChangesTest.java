package io.pharos.broker.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.ChangeTag.Mode;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Conflict;
import io.pharos.protocol.internal.catalog.ResolveConflict;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.group.PurgeTopic;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only group a runs during the commands, and b catches up afterwards. */
class MissedChangesTest {
    private static final Key USER = new Key(CatalogKind.USER, "shop");
    private static final Key GROUP = new Key(CatalogKind.GROUP, "billing");
    private static final Key TOPIC = new Key(CatalogKind.TOPIC, "orders");
    private static final Key HOURS = new Key(CatalogKind.SETTING, BrokerTables.RESERVED_HOURS);
    private static final String RIGHT = "right Custom Topic:orders";
    private static final String QUEUES = ChangeTag.READ_QUEUES;

    private final SimulatedGroup a = new SimulatedGroup("a");
    private final SimulatedGroup b = new SimulatedGroup("b");
    private final SimulatedGroup c = new SimulatedGroup("c");
    private long millis = 1_800_000_000_000L;

    @TempDir
    private Path directory;

    private ChangeTag tag(Mode mode, String... fields) {
        return new ChangeTag(
                ChangeTag.stampAt(++millis, 0),
                "id",
                mode,
                List.of(fields),
                List.of("a", "b", "c", ChangeTag.RUNNING + "a"),
                false);
    }

    @BeforeEach
    void create() {
        a.serve(TOPIC, tag(Mode.CREATE), Map.of(QUEUES, "16", "perm", "6"));
        a.serve(GROUP, tag(Mode.CREATE), Map.of("x", "1"));
        a.serve(USER, tag(Mode.CREATE), Map.of(RIGHT, "true Pub,Sub "));
        List.of(b, c).forEach(group -> group.catchUpWith(a));
        b.messages = 20;
    }

    private void decide(boolean keep) {
        Conflict conflict = b.backlog.conflicts().get(0);
        b.backlog.decide(new ResolveConflict(conflict.isGroup(), conflict.name(), conflict.stamp(), keep));
        b.catchUpWith(a);
        assertThat(b.backlog.conflicts()).isEmpty();
        assertThat(b.catalog.digest()).isEqualTo(a.catalog.digest());
    }

    @ParameterizedTest
    @CsvSource({"readQueueNums, 12, hides 20 messages, true", "+reserve.time, 1, expires 20 messages, false"})
    void unconfirmedLossWaitsWhileTheTopicIsServed(String field, String value, String loss, boolean keep) {
        String before = b.read(TOPIC).get(field);
        a.serve(TOPIC, tag(Mode.UPDATE), Map.of(field, value, "perm", "4"));
        b.catchUpWith(a);

        assertThat(b.backlog.conflicts()).map(Conflict::ifApplied).containsExactly(loss);
        assertThat(b.read(TOPIC).get(field)).isEqualTo(before);
        assertThat(b.read(TOPIC)).containsEntry("perm", "4");
        assertThat(b.backlog.withheld(true)).isEmpty();
        b.restart();
        b.catchUpWith(a);
        decide(keep);
        assertThat(b.read(TOPIC).get(field)).isEqualTo(keep ? before : value);
    }

    @Test
    void confirmedOrHarmlessChangeNeedsNobody() {
        a.serve(TOPIC, tag(Mode.UPDATE), Map.of(QUEUES, "12"));
        c.catchUpWith(a);
        a.serve(TOPIC, tag(Mode.UPDATE, ChangeTag.CONFIRMED + QUEUES), Map.of(QUEUES, "4"));
        b.catchUpWith(a);

        assertThat(c.read(TOPIC)).containsEntry(QUEUES, "12");
        assertThat(b.read(TOPIC)).containsEntry(QUEUES, "4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletionOfAServedNameClosesItUntilADecision(boolean keep) {
        b.served.add(TOPIC);
        b.now = 7;
        a.serveDeletion(TOPIC, tag(Mode.UPDATE));
        a.serve(TOPIC, tag(Mode.CREATE), Map.of(QUEUES, "2"));
        a.serveDeletion(GROUP, tag(Mode.UPDATE));
        b.catchUpWith(a);
        b.backlog.decide(new ResolveConflict(false, TOPIC.name(), 1, false));
        b.catchUpWith(a);

        assertThat(b.rows).containsOnlyKeys(USER, TOPIC);
        assertThat(b.backlog.withheld(true)).containsOnly(TOPIC);
        decide(keep);
        assertThat(b.born).containsEntry(TOPIC, keep ? 0L : 7L);
        assertThat(b.read(TOPIC)).containsEntry(QUEUES, keep ? "16" : "2");
    }

    @Test
    void purgeWithoutALimitRemovesAllWhateverTheClockSays() {
        a.recorder.purged(TOPIC, tag(Mode.PURGE), PurgeTopic.ALL - 1);
        b.catchUpWith(a);

        assertThat(b.purgedMillis).containsEntry(TOPIC.name(), PurgeTopic.ALL - 1);
    }

    @Test
    void creationKeepsATopicThatOnlyThisGroupHad() {
        Key own = new Key(CatalogKind.TOPIC, "own");
        b.write(own, Map.of(QUEUES, "2", "order", "true", "perm", "4"));
        a.serve(own, tag(Mode.CREATE), Map.of(QUEUES, "8", "order", "false", "perm", "6"));
        a.serve(own, tag(Mode.UPDATE), Map.of("perm", "2"));
        b.catchUpWith(a);

        assertThat(b.read(own)).isEqualTo(Map.of(QUEUES, "2", "order", "true", "perm", "2"));
    }

    @ParameterizedTest
    @CsvSource({"1, 72, 72", "1, 48, 48", "720, 1, 720", "1, 1, 1"})
    void settingHasItsPresentValueUnlessThatExpiresMore(String recorded, String present, String expected) {
        List.of(a, b).forEach(group -> group.write(HOURS, Map.of(BrokerTables.VALUE, "72")));
        a.serve(HOURS, tag(Mode.UPDATE), Map.of(BrokerTables.VALUE, recorded));
        a.write(HOURS, Map.of(BrokerTables.VALUE, present));
        b.catchUpWith(a);

        assertThat(b.read(HOURS)).containsEntry(BrokerTables.VALUE, expected);
    }

    @Test
    void defaultRetentionIsPendingUntilItIsApplied() {
        List.of(a, b).forEach(group -> group.write(HOURS, Map.of(BrokerTables.VALUE, "1")));
        a.serve(HOURS, tag(Mode.UPDATE), Map.of(BrokerTables.VALUE, "720"));

        b.fetchFrom(a);
        assertThat(b.backlog.has(PendingEntries.DEFAULT_RETENTION)).isTrue();

        b.catchUpWith(a);
        assertThat(b.backlog.has(PendingEntries.DEFAULT_RETENTION)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"20, 24, 720", "20, 800, 800", "0, 24, 24"})
    void storeWithoutACatalogAdoptsAShorterRetentionOnlyIfItIsEmpty(long messages, String others, String expected) {
        SimulatedGroup joining = new SimulatedGroup("d");
        joining.messages = messages;
        List.of(a, joining).forEach(group -> group.write(HOURS, Map.of(BrokerTables.VALUE, "720")));
        a.serve(HOURS, tag(Mode.UPDATE), Map.of(BrokerTables.VALUE, others));

        joining.backlog.beginAfter(a.catalog.latest());
        joining.catchUpWith(a);

        assertThat(joining.read(HOURS)).containsEntry(BrokerTables.VALUE, expected);
    }

    @Test
    void changeThatItsSourceHasUndoneIsNotRepeated() {
        a.serve(TOPIC, tag(Mode.UPDATE), Map.of("perm", "4", "x", "2"));
        a.write(TOPIC, Map.of(QUEUES, "16", "perm", "6", "x", "local"));
        b.catchUpWith(a);

        assertThat(b.read(TOPIC)).containsEntry("perm", "6").containsEntry("x", "2");
    }

    private void grant(SimulatedGroup group, ChangeTag tag, String result) {
        group.serve(USER, tag, Map.of(RIGHT, result));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void grantBringsNoRightThatAnotherGroupHad(boolean isRunning) {
        b.write(USER, Map.of());
        ChangeTag get = tag(Mode.UPDATE, ChangeTag.ADDS + "Get");
        grant(a, get, "true Pub,Sub,Get ");
        if (isRunning) {
            grant(b, get, "true Get ");
        }
        b.catchUpWith(a);
        a.catchUpWith(b);

        assertThat(b.read(USER)).containsEntry(RIGHT, "true Get ");
        assertThat(a.read(USER)).containsEntry(RIGHT, "true Pub,Sub,Get ");
        assertThat(b.catalog.digest()).isEqualTo(a.catalog.digest());
    }

    @Test
    void grantTakesNoRightThatAnotherGroupLacked() {
        a.write(USER, Map.of());
        grant(a, tag(Mode.UPDATE, ChangeTag.ADDS + "Get"), "true Get ");
        b.catchUpWith(a);

        assertThat(b.read(USER)).containsEntry(RIGHT, "true Pub,Sub,Get ");
    }

    @Test
    void revocationCountsAlsoAfterALaterGrant() {
        a.recorder.change(USER, tag(Mode.UPDATE), Set.of(RIGHT), () -> a.rows.put(USER, new HashMap<>()) != null);
        grant(b, tag(Mode.UPDATE, ChangeTag.ADDS + "Get"), "true Pub,Sub,Get ");
        b.catchUpWith(a);
        a.catchUpWith(b);
        c.catchUpWith(a);

        assertThat(List.of(a, b, c)).allMatch(group -> group.read(USER).equals(Map.of(RIGHT, "true Get ")));
    }

    @Test
    void denialBetweenTwoGrantsEndsTheEarlierRights() {
        grant(a, tag(Mode.UPDATE, ChangeTag.ADDS + "Pub"), "false Pub ");
        grant(a, tag(Mode.UPDATE, ChangeTag.ADDS + "Get"), "true Get ");
        b.catchUpWith(a);

        assertThat(b.read(USER)).containsEntry(RIGHT, "true Get ");
    }

    @Test
    void removedGroupsChangesEndExceptThoseOfUsers() {
        a.serveDeletion(GROUP, tag(Mode.UPDATE));
        a.serveDeletion(TOPIC, tag(Mode.UPDATE));
        a.serveDeletion(USER, tag(Mode.UPDATE));
        RemovedSources removed = new RemovedSources("b", b.recorder, b.backlog);
        removed.begin(Map.of(NoteKeys.removal("a"), ++millis));
        Key later = new Key(CatalogKind.GROUP, "later");
        a.serve(later, tag(Mode.CREATE), Map.of("x", "1"));

        Page.ofDifferences(a.catalog, a, b.catalog.digests(), 0, Set.of())
                .offers()
                .forEach(offer -> removed.add("a", offer));
        b.backlog.markDue();
        b.catchUpWith();
        removed.decline(List.of("a"));
        c.catchUpWith(b);
        a.catchUpWith(b);

        assertThat(b.rows).containsOnlyKeys(GROUP, TOPIC, later);
        assertThat(c.rows).isEqualTo(b.rows);
        assertThat(a.rows).containsOnlyKeys(GROUP, later);
        assertThat(removed.hasReturned(List.of("a"))).isFalse();
    }

    /** Whether b waits for an operator after it has served the topic in contact with some servers, and has restarted. */
    private boolean waitsAfterServing(Set<String> contacts, boolean isNoted) {
        ServedNames before = new ServedNames(directory);
        before.compared(contacts, false, Set.of(), Set.of());
        before.served(TOPIC);
        before.collect(key -> true, Set.of());
        a.serveDeletion(TOPIC, tag(Mode.UPDATE));
        b.notes.update(isNoted ? Map.of(NoteKeys.of(TOPIC.kind(), TOPIC.name()), millis) : Map.of());
        ServedNames after = new ServedNames(directory);
        after.compared(Set.of("a", "c", ServedNames.NAME_SERVERS), true, Set.of(), Set.of(TOPIC));
        return new RemovalCheck("b", after, b.notes).wasServedSince(a.catalog.get(TOPIC), Entry.DELETED);
    }

    @ParameterizedTest
    @CsvSource({"a, false, false", "c, false, true", "'', true, false", "'', false, true", "c, true, true"})
    void deletionIsLaterThanTheUseOnlyIfAnObserverHasRecordedIt(String contact, boolean isNoted, boolean waits) {
        assertThat(waitsAfterServing(Set.of(contact), isNoted)).isEqualTo(waits);

        ServedNames ofNextMaster = new ServedNames(directory.resolve("slave"));
        assertThat(new RemovalCheck("b", ofNextMaster, b.notes).wasServedSince(a.catalog.get(TOPIC), Entry.DELETED))
                .isEqualTo(waits);
    }
}
