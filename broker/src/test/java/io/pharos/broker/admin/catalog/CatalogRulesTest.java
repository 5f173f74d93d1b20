package io.pharos.broker.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of the catalog that the simulation's model does not have. */
class CatalogRulesTest {
    private static final Key USER = new Key(CatalogKind.USER, "shop");
    private static final Key GROUP = new Key(CatalogKind.GROUP, "billing");
    private static final Key TOPIC = new Key(CatalogKind.TOPIC, "orders");

    private final SimulatedGroup a = new SimulatedGroup("a");
    private final SimulatedGroup b = new SimulatedGroup("b");
    private final SimulatedGroup later = new SimulatedGroup("c");
    private long millis = 1_800_000_000_000L;

    private ChangeTag tag(ChangeTag.Mode mode) {
        return new ChangeTag(ChangeTag.stampAt(++millis, 0), "id" + millis, mode, null, List.of("a", "b"), false);
    }

    @BeforeEach
    void create() {
        List.of(USER, GROUP, TOPIC)
                .forEach(key -> a.serve(key, tag(ChangeTag.Mode.CREATE), Map.of("x", "1", "y", "1")));
        b.catchUpWith(a);
    }

    @Test
    void settledNotesAreDeletedOverSeveralRoundsUnlessTheyAreWrittenAgain() {
        Map<String, Long> listed = new TreeMap<>();
        IntStream.range(100, 152).forEach(number -> listed.put("TOPIC:t" + number, 1L));
        b.notes.update(listed);
        b.notes.deleteLater(b.notes.settle());

        assertThat(b.notes.nextToDelete()).hasSize(50);
        b.notes.update(Map.of("TOPIC:t150", 2L, "TOPIC:t151", 1L));
        assertThat(b.notes.nextToDelete()).containsExactly("TOPIC:t151");
        assertThat(b.notes.nextToDelete()).isEmpty();
    }

    @Test
    void localChangeStaysUntilItsFieldIsNamed() {
        b.write(GROUP, Map.of("x", "local", "y", "local"));
        a.serve(GROUP, tag(ChangeTag.Mode.UPDATE), Map.of("y", "1"));
        b.catchUpWith(a);
        a.catchUpWith(b);

        assertThat(b.read(GROUP)).isEqualTo(Map.of("x", "local", "y", "1"));
        assertThat(a.read(GROUP)).isEqualTo(Map.of("x", "1", "y", "1"));
    }

    @Test
    void deletionBeatsALaterUpdateOfItsIncarnation() {
        a.serveDeletion(GROUP, tag(ChangeTag.Mode.UPDATE));
        b.serve(GROUP, tag(ChangeTag.Mode.ENSURE), Map.of("x", "2"));
        a.catchUpWith(b);
        b.catchUpWith(a);

        assertThat(List.of(a, b)).allMatch(group -> group.read(GROUP) == null);
    }

    @Test
    void deletionSparesAGroupThatJoinedLater() {
        a.serveDeletion(TOPIC, tag(ChangeTag.Mode.UPDATE));
        later.write(TOPIC, Map.of());
        later.catchUpWith(a);

        assertThat(later.rows).containsKey(TOPIC);
    }

    @Test
    void retiredGroupKeepsItsMessagesButNotItsUsers() {
        List.of(USER, GROUP, TOPIC).forEach(key -> a.serveDeletion(key, tag(ChangeTag.Mode.UPDATE)));
        b.fetchFrom(a);
        b.backlog.apply(PendingEntries.UNDECIDED, () -> true);

        assertThat(b.rows).containsOnlyKeys(GROUP, TOPIC);
        assertThat(b.backlog.withheld(true)).containsOnly(GROUP, TOPIC);

        // As after --keep-data.
        b.backlog.apply(ChangeTag.millisOf(a.catalog.latest()) + 1, () -> true);
        b.catchUpWith(a);

        assertThat(b.rows).containsOnlyKeys(GROUP, TOPIC);
        assertThat(b.backlog.size()).isZero();
    }

    @Test
    void onlyAGroupThatWasAwayRepeatsTheFurthestPurge() {
        for (long millis : List.of(7L, 3L)) {
            a.recorder.purged(
                    TOPIC,
                    new ChangeTag(
                            tag(ChangeTag.Mode.PURGE).stamp(), "id", ChangeTag.Mode.PURGE, null, List.of("b"), false),
                    millis);
        }
        b.catchUpWith(a);
        later.catchUpWith(a);

        assertThat(b.purgedMillis).isEqualTo(Map.of(TOPIC.name(), 7L));
        assertThat(later.purgedMillis).isEmpty();
    }

    @Test
    void newStoreGetsNoTopicAndNothingInDispute() {
        b.delete(USER);
        later.backlog.beginAfter(a.catalog.latest());
        later.catchUpWith(a, b);

        assertThat(later.rows).containsOnlyKeys(GROUP);
        assertThat(later.catalog.digest()).isEqualTo(a.catalog.digest());
    }

    @Test
    void refusedUpdateIsReportedAndRetriedAndWithholdsOnlyAUser() {
        List.of(USER, GROUP).forEach(key -> a.serve(key, tag(ChangeTag.Mode.UPDATE), Map.of("x", "2")));
        b.refused.addAll(List.of(USER, GROUP));
        b.catchUpWith(a);
        assertThat(b.backlog.refusals()).containsExactly("user shop: not now", "group billing: not now");
        assertThat(b.backlog.withheld(true)).containsExactly(USER);

        b.refused.clear();
        b.catchUpWith();
        assertThat(b.rows).isEqualTo(a.rows);
    }

    @Test
    void onlyAnUnappliedRetentionKeepsATopicFromExpiring() {
        a.serve(TOPIC, tag(ChangeTag.Mode.UPDATE), Map.of("x", "2"));
        b.fetchFrom(a);
        assertThat(b.backlog.retentions()).isEmpty();

        a.serve(TOPIC, tag(ChangeTag.Mode.UPDATE), Map.of(ChangeTag.ATTRIBUTE + "reserve.time", "720"));
        b.fetchFrom(a);
        assertThat(b.backlog.withheld(false))
                .as("on a replica that is no master yet")
                .isEmpty();
        assertThat(b.backlog.retentions()).containsOnly(TOPIC);

        b.catchUpWith(a);
        assertThat(b.backlog.retentions()).isEmpty();
    }

    @Test
    void catalogsWithDifferentIdsAreForeign() {
        List.of(a, b)
                .forEach(group ->
                        group.recorder.store(new CatalogMembers(group.catalog).updateFor(tag(ChangeTag.Mode.UPDATE))));
        Page page = Page.of(a.catalog, 0, List.of());

        assertThat(List.of(a, b, later))
                .map(group -> page.isForeignTo(group.catalog))
                .containsExactly(false, true, false);
    }

    @Test
    void fullCatalogOfTopicsFitsIn32MebibytesAndIsRestored() throws IOException {
        Key model = new Key(CatalogKind.TOPIC, "model");
        a.serve(
                model,
                tag(ChangeTag.Mode.CREATE),
                ConfigFields.of(new TopicConfig("model", 8, 8, 6, 0, false, "SINGLE_TAG", Map.of())));
        Entry entry = a.catalog.get(model);
        for (int i = a.catalog.size(); i < Catalog.MAX_ENTRIES; i++) {
            a.catalog.merge(new Entry(new Key(CatalogKind.TOPIC, "orders-" + i), entry.fields()));
        }
        b.restore(a.image());

        assertThat(b.catalog.size()).isEqualTo(100_000);
        assertThat(b.catalog.digest()).isEqualTo(a.catalog.digest());
        assertThat(b.catalog.retainedBytes()).isLessThan(32 << 20);
        assertThat(Page.ofDifferences(a.catalog, a, later.catalog.digests(), 0, Set.of())
                        .encode()
                        .length)
                .isLessThan(2 << 20);
    }
}
