package io.pharos.broker.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.catalog.kind.UserChange;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three broker groups under commands that overlap, are killed and miss groups, with partitions, wrong clocks, restarts and restored
 * snapshots. The model applies the accepted commands one after another, in the order of their stamps.
 */
@Tag(Tags.SCALED)
class CatalogSimulationTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Key USER = new Key(CatalogKind.USER, "shop");
    private static final Key TOPIC = new Key(CatalogKind.TOPIC, "orders");
    private static final List<Key> KEYS = List.of(USER, new Key(CatalogKind.GROUP, "billing"), TOPIC);

    /** {@code fields} is null for a deletion. */
    private record Change(Key key, ChangeTag tag, Map<String, String> fields) {}

    private record Delivery(SimulatedGroup to, Change change) {}

    @Test
    void groupsConvergeOnTheCommandsInTheOrderOfTheirStamps() throws IOException {
        for (long seed : Soak.seeds(150, 20_000).toArray()) {
            try {
                new Run(seed).run();
            } catch (AssertionError failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
    }

    private static final class Run {
        private final Random random;
        private final List<SimulatedGroup> groups =
                NAMES.stream().map(SimulatedGroup::new).toList();
        private final List<Delivery> inFlight = new ArrayList<>();
        private final SortedMap<Long, Change> accepted = new TreeMap<>();
        private final Map<String, SimulatedGroup.Image> images = new HashMap<>();
        private final Map<String, Long> listed = new HashMap<>();
        private final Map<String, Long> millisByValue = new HashMap<>();
        private long deletionMillis;

        /** Each group then keeps the settings of the creation that it had first. */
        private boolean isTopicCreatedTwice;

        Run(long seed) {
            random = new Random(seed);
        }

        private <T> T any(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }

        void run() throws IOException {
            for (int step = 1; step <= 150; step++) {
                SimulatedGroup group = any(groups);
                for (SimulatedGroup each : groups) {
                    each.now = step;
                }
                switch (random.nextInt(16)) {
                    case 0, 1, 2 -> command(step);
                    case 3 -> {
                        group.isUp = !group.isUp || random.nextBoolean();
                        group.restart();
                    }
                    case 4 -> snapshotOrRestore(group);
                    case 5, 6, 7 -> exchange(group, any(groups));
                    default -> deliver();
                }
                checkNotes(group);
            }
            for (int round = 0; round < 2; round++) {
                groups.forEach(group -> group.catchUpWith(groups.toArray(SimulatedGroup[]::new)));
            }
            for (SimulatedGroup group : groups) {
                checkNotes(group);
                assertThat(group.notes.missing())
                        .as("nobody is refused in the end")
                        .isEmpty();
                Map<Key, Map<String, String>> expected = model();
                if (isTopicCreatedTwice) {
                    expected.put(TOPIC, group.rows.getOrDefault(TOPIC, Map.of()));
                }
                assertThat(group.rows).as(group.name).isEqualTo(expected);
                assertThat(group.catalog.digest())
                        .isEqualTo(groups.get(0).catalog.digest());
            }
        }

        private void command(int step) {
            List<SimulatedGroup> running =
                    groups.stream().filter(group -> group.isUp).toList();
            Key key = any(KEYS);
            long latest = running.stream()
                    .mapToLong(group -> group.catalog.latest())
                    .max()
                    .orElse(0);
            long stamp = ChangeTag.stampAt(Math.max(step + random.nextInt(30), ChangeTag.millisOf(latest) + 1), step);
            boolean exists = running.stream().anyMatch(group -> group.rows.containsKey(key));
            ChangeTag tag = new ChangeTag(
                    stamp, "id", exists ? ChangeTag.Mode.UPDATE : ChangeTag.Mode.CREATE, null, NAMES, false);
            String value = "v" + step;
            millisByValue.put(value, ChangeTag.millisOf(stamp));
            Change change = new Change(
                    key,
                    tag,
                    !exists
                            ? Map.of("x", value, "y", value)
                            : random.nextInt(3) == 0 ? null : Map.of(any(List.of("x", "y")), value));
            running.stream()
                    .filter(reached -> random.nextInt(5) > 0)
                    .forEach(group -> inFlight.add(new Delivery(group, change)));
        }

        private void deliver() {
            if (inFlight.isEmpty()) {
                return;
            }
            Delivery delivery = inFlight.remove(random.nextInt(inFlight.size()));
            Change change = delivery.change;
            long before = delivery.to.catalog.digest();
            if (delivery.to.isUp && change.fields == null) {
                delivery.to.serveDeletion(change.key, change.tag);
            } else if (delivery.to.isUp) {
                delivery.to.serve(change.key, change.tag, change.fields);
            }
            if (delivery.to.catalog.digest() != before) {
                accepted.put(change.tag.stamp(), change);
                if (change.fields == null && change.key.equals(USER)) {
                    deletionMillis = Math.max(deletionMillis, ChangeTag.millisOf(change.tag.stamp()));
                    listed.put(NoteKeys.recorded(USER.name(), UserChange.DELETION), deletionMillis);
                } else if (change.key.equals(USER) && change.tag.mode() == ChangeTag.Mode.UPDATE) {
                    change.fields.forEach(
                            (field, value) -> listed.merge(noteOf(field), millisByValue.get(value), Math::max));
                }
            }
        }

        private static String noteOf(String field) {
            return NoteKeys.recorded(USER.name(), UserChange.RIGHTS, field);
        }

        private boolean hasRevokedValue(SimulatedGroup group) {
            return group.rows.get(USER).entrySet().stream()
                    .anyMatch(field ->
                            millisByValue.get(field.getValue()) < listed.getOrDefault(noteOf(field.getKey()), 0L));
        }

        /** Neither an update of another field, nor an unresponsive name server, nor the removal of the other groups ends a refusal. */
        private void checkNotes(SimulatedGroup group) {
            group.notes.update(listed);
            group.notes.match(group.rows.keySet().stream());
            group.notes.update(Map.of());
            group.notes.forget();
            assertThat(group.notes.missing().findAny().isPresent())
                    .as("%s refuses the user", group.name)
                    .isEqualTo(group.rows.containsKey(USER)
                            && (ChangeTag.millisOf(group.catalog.get(USER).stampOf(Entry.CREATED)) < deletionMillis
                                    || hasRevokedValue(group)));
        }

        /** A change that only the restored disk had would be lost, so another group has fetched them all. */
        private void snapshotOrRestore(SimulatedGroup group) throws IOException {
            SimulatedGroup.Image image = images.remove(group.name);
            if (image == null) {
                images.put(group.name, group.image());
            } else {
                groups.get((groups.indexOf(group) + 1) % groups.size()).catchUpWith(group);
                group.restore(image);
            }
        }

        private void exchange(SimulatedGroup group, SimulatedGroup source) {
            if (!group.isUp || !source.isUp) {
                return;
            }
            List<Key> deleted = KEYS.stream()
                    .filter(key -> source.catalog.get(key).stampOf(Entry.DELETED)
                            > group.catalog.get(key).start())
                    .toList();
            Map<Key, Long> kept = new TreeMap<>(group.born);
            deleted.forEach(kept::remove);
            group.fetchFrom(source);
            assertThat(group.backlog.withheld(false))
                    .as("withheld as soon as the deletion is known")
                    .containsAll(deleted);
            group.catchUpWith();
            assertThat(group.born).as("no messages go without a deletion").containsAllEntriesOf(kept);
            deleted.forEach(key -> assertThat(group.born.getOrDefault(key, group.now))
                    .as("deleted messages are gone")
                    .isEqualTo(group.now));
            assertThat(group.backlog.withheld(true)).isEmpty();
        }

        private Map<Key, Map<String, String>> model() {
            Map<Key, Map<String, String>> rows = new TreeMap<>();
            for (Change change : accepted.values()) {
                if (change.key.equals(TOPIC) && (change.fields == null || change.tag.mode() == ChangeTag.Mode.CREATE)) {
                    isTopicCreatedTwice = change.fields != null && rows.containsKey(TOPIC);
                }
                if (change.fields == null) {
                    rows.remove(change.key);
                } else if (change.tag.mode() == ChangeTag.Mode.CREATE) {
                    rows.put(change.key, new TreeMap<>(change.fields));
                } else if (rows.containsKey(change.key)) {
                    rows.get(change.key).putAll(change.fields);
                }
            }
            return rows;
        }
    }
}
