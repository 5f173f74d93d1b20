package io.pharos.broker.catalog.internal;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.access.internal.UserFields;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries that other masters have, and that this broker group has not applied. One thread uses it. */
final class Backlog {
    private static final String RETENTION = ChangeTag.ATTRIBUTE + ReserveTime.ATTRIBUTE;

    /** A retired group removes no message until its operator brings it back. */
    static final long UNDECIDED = Long.MAX_VALUE;

    private final Set<String> ownNames = new HashSet<>();
    private final Recorder recorder;
    private final Catalog catalog;
    private final Tables tables;
    private final SortedMap<Key, List<Item>> items = new TreeMap<>();

    /** Changes up to this stamp are older than the store. */
    private long storeBegan;

    private static final class Item {
        private String source;
        private Offer offer;
        private boolean isDisputed;
        private boolean isDue;
        private @Nullable String refusal;

        Item(String source, Offer offer) {
            this.source = source;
            this.offer = offer;
        }
    }

    Backlog(String self, Recorder recorder) {
        ownNames.add(self);
        this.recorder = recorder;
        catalog = recorder.catalog();
        tables = recorder.tables();
    }

    /** Declares the store as new. Of the changes up to a stamp, it gets only what the other groups still agree on, and no topic. */
    void beginAfter(long stamp) {
        storeBegan = stamp;
    }

    /** A change from before a rename lists the group under its former name. */
    void alsoNamed(String name) {
        ownNames.add(name);
    }

    void add(String source, Offer offer) {
        Entry entry = offer.entry();
        if (catalog.get(entry.key()).covers(entry)) {
            return;
        }
        List<Item> known = items.computeIfAbsent(entry.key(), first -> new ArrayList<>());
        for (Item item : known) {
            if (item.offer.entry().equals(entry)) {
                item.isDisputed |= !item.source.equals(source) && !item.offer.agreesWith(offer);
                if (item.source.equals(source) || item.offer.current() == null) {
                    item.source = source;
                    item.offer = offer;
                }
                return;
            } else if (item.offer.entry().covers(entry)) {
                return;
            }
        }
        Item added = new Item(source, offer);
        added.isDue = known.stream().anyMatch(item -> item.isDue);
        known.removeIf(item -> entry.covers(item.offer.entry()));
        known.add(added);
    }

    /** Until this call, an entry is left to its command, which is probably about to send it here too. */
    void markDue() {
        items.values().forEach(known -> known.forEach(item -> item.isDue = true));
    }

    /** Drops what a command or the group's master has applied meanwhile. */
    void prune() {
        items.forEach((key, known) -> known.removeIf(item -> catalog.get(key).covers(item.offer.entry())));
        items.values().removeIf(List::isEmpty);
    }

    void clear() {
        items.clear();
    }

    int size() {
        return items.size();
    }

    private Stream<Item> due() {
        return items.values().stream().flatMap(List::stream).filter(item -> item.isDue);
    }

    /**
     * The subjects that clients must not use yet. A refused update, or deletion of a group, stops no client, because it may wait for
     * consumers to finish. Nor does an update stop the readers of a slave.
     */
    Set<Key> withheld(boolean mayApply) {
        return due().filter(item -> item.offer.entry().key().kind() == CatalogKind.USER
                        || (removalsOf(item.offer.entry()).findAny().isPresent()
                                && (item.refusal == null
                                        || item.offer.entry().key().kind() != CatalogKind.GROUP))
                        || (mayApply && item.refusal == null))
                .map(item -> item.offer.entry().key())
                .collect(Collectors.toSet());
    }

    /** The topics whose retention an entry names, whether or not this broker may apply it now. */
    Stream<Key> retentions() {
        return entries()
                .filter(entry -> entry.key().kind() == CatalogKind.TOPIC
                        && entry.stampOf(RETENTION) > catalog.get(entry.key()).stampOf(RETENTION))
                .map(Entry::key);
    }

    /** A line for each entry that the broker has refused. */
    List<String> refusals() {
        return due().filter(item -> item.refusal != null)
                .map(item -> item.offer.entry().key() + ": " + item.refusal)
                .toList();
    }

    /**
     * Applies the entries that are due. One may depend on another, so refused ones are tried again while there is progress.
     *
     * @param keptUntilMillis the operator has declined the removals of messages before this time; {@link #UNDECIDED} lets them wait
     * @param proceeds is asked before each entry
     */
    void apply(long keptUntilMillis, BooleanSupplier proceeds) {
        long before;
        do {
            before = due().count();
            for (Item item : due().toList()) {
                if (!proceeds.getAsBoolean()) {
                    return;
                }
                try {
                    synchronized (recorder) {
                        apply(item, keptUntilMillis);
                    }
                } catch (RequestFailed refused) {
                    item.refusal = refused.remark();
                }
            }
            prune();
        } while (due().count() < before);
    }

    /** A group that has joined since the deletion has a later incarnation, if any. */
    private boolean deletes(Entry entry) {
        return entry.stampOf(Entry.DELETED)
                        > Math.max(storeBegan, catalog.get(entry.key()).start())
                && (!entry.key().kind().holdsMessages()
                        || entry.groupsIn(Entry.DELETED).stream().anyMatch(ownNames::contains));
    }

    private boolean purges(Entry entry) {
        return entry.stampOf(Entry.PURGED)
                        > Math.max(storeBegan, catalog.get(entry.key()).stampOf(Entry.PURGED))
                && entry.groupsIn(Entry.PURGED).stream().anyMatch(ownNames::contains);
    }

    /** The removals of messages in an entry that this group has not repeated. */
    Stream<Removal> removalsOf(Entry entry) {
        Key key = entry.key();
        Stream.Builder<Removal> removals = Stream.builder();
        if (key.kind().holdsMessages() && deletes(entry)) {
            removals.add(new Removal(
                    key.kind() == CatalogKind.GROUP,
                    key.name(),
                    false,
                    ChangeTag.millisOf(entry.stampOf(Entry.DELETED))));
        }
        if (purges(entry)) {
            removals.add(new Removal(false, key.name(), true, entry.purgedMillis()));
        }
        return removals.build();
    }

    Stream<Entry> entries() {
        return items.values().stream().flatMap(List::stream).map(item -> item.offer.entry());
    }

    private void apply(Item item, long keptUntilMillis) {
        Entry offered = item.offer.entry();
        if (keptUntilMillis == UNDECIDED && removalsOf(offered).findAny().isPresent()) {
            return;
        }
        Key key = offered.key();
        Entry known = catalog.get(key);
        Entry merged = known.with(offered.fields());
        if (purges(offered) && ChangeTag.millisOf(offered.stampOf(Entry.PURGED)) >= keptUntilMillis) {
            tables.purge(key.name(), offered.purgedMillis());
        }
        boolean isKept = false;
        if (deletes(offered)) {
            if (ChangeTag.millisOf(offered.stampOf(Entry.DELETED)) < keptUntilMillis
                    && key.kind().holdsMessages()) {
                recorder.store(merged);
                return;
            }
            isKept = !tryDelete(offered);
            recorder.store(Entry.empty(key)
                    .with(Map.of(Entry.DELETED, requireNonNull(offered.fields().get(Entry.DELETED)))));
        }
        Map<String, String> local = isKept ? null : tables.read(key);
        Map<String, String> wanted =
                merged.latest() <= storeBegan ? adopted(item, merged) : wanted(item, known, merged, local);
        if (wanted != null && !wanted.equals(local)) {
            tables.write(key, wanted);
        }
        recorder.store(merged);
    }

    /**
     * Returns false if a consumer group is in use, and has been created again. It then continues as that later group, because a
     * further attempt would remove what that one is owed.
     */
    private boolean tryDelete(Entry entry) {
        try {
            tables.delete(entry.key(), ChangeTag.millisOf(entry.stampOf(Entry.DELETED)));
            return true;
        } catch (RequestFailed refused) {
            if (entry.key().kind() == CatalogKind.GROUP
                    && refused.code() == ResponseCode.INVALID_PARAMETER
                    && entry.stampOf(Entry.CREATED) > entry.stampOf(Entry.DELETED)) {
                return false;
            }
            throw refused;
        }
    }

    private static @Nullable Map<String, String> adopted(Item item, Entry entry) {
        return item.isDisputed
                        || entry.key().kind() == CatalogKind.TOPIC
                        || entry.latest() == entry.stampOf(Entry.DELETED)
                ? null
                : item.offer.current();
    }

    /** Null if the subject stays absent. */
    private @Nullable Map<String, String> wanted(
            Item item, Entry known, Entry merged, @Nullable Map<String, String> local) {
        Key key = merged.key();
        Map<String, String> current = item.offer.current();
        boolean isRecreated = merged.isComplete() && merged.start() > known.start();
        if (local == null && !creates(item, known, merged)) {
            return null;
        }
        boolean isWhole = local == null || (isRecreated && key.kind() == CatalogKind.USER);
        Set<String> names = merged.changedSince(isWhole ? Entry.empty(key) : known);
        Map<String, String> base = !isWhole ? local : merged.isComplete() ? null : current;
        Map<String, String> wanted = merged.applyTo(requireNonNullElse(base, Map.of()), names);
        if (key.kind() == CatalogKind.USER && names.contains(UserFields.SECRET)) {
            wanted.put(UserFields.SEALED, current == null ? "" : current.getOrDefault(UserFields.SEALED, ""));
        } else if (key.kind() == CatalogKind.TOPIC && local != null && isRecreated) {
            // The operator has not seen this broker's topic, so its messages must stay readable, and must not expire.
            ConfigFields.keepReadQueues(local, wanted);
            wanted.compute(RETENTION, (name, offered) -> local.get(name));
        }
        if (key.kind() == CatalogKind.USER
                && current != null
                && item.offer.entry().covers(merged)) {
            UserFields.keepRevocations(current, wanted, name -> isWhole || names.contains(name));
        }
        return wanted;
    }

    /** What its source has had and lost, as by {@code mqadmin}, does not come back. */
    private boolean creates(Item item, Entry known, Entry merged) {
        CatalogKind kind = merged.key().kind();
        List<String> groups = merged.groupsIn(Entry.GROUPS);
        return merged.stampOf(Entry.CREATED) > merged.stampOf(Entry.DELETED)
                && (merged.stampOf(Entry.GROUPS) > known.stampOf(Entry.GROUPS) || merged.start() > known.start())
                && (kind != CatalogKind.TOPIC
                        || (groups.stream().anyMatch(ownNames::contains) && merged.stampOf(Entry.GROUPS) > storeBegan))
                && (item.offer.current() != null
                        || (kind.holdsMessages() && merged.isComplete() && !groups.contains(item.source)));
    }
}
