package io.pharos.broker.admin.catalog;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.state.access.UserFields;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Conflict;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.catalog.ResolveConflict;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entries that other masters have, and that this broker group has not applied. One thread uses it, except for {@link #decide}. */
final class PendingEntries {
    private static final Logger LOG = LoggerFactory.getLogger(PendingEntries.class);
    private static final String RETENTION = ChangeTag.RETENTION;
    private static final String PAUSED = ChangeTag.ATTRIBUTE + GroupPause.ATTRIBUTE;
    static final Key DEFAULT_RETENTION = new Key(CatalogKind.SETTING, BrokerTables.RESERVED_HOURS);

    /** A retired group removes no message until its operator brings it back. */
    static final long UNDECIDED = Long.MAX_VALUE;

    private final Set<String> ownNames = new HashSet<>();
    private final ChangeRecorder recorder;
    private final Catalog catalog;
    private final Tables tables;
    private final Losses losses;
    private final BiPredicate<Entry, String> wasServedSince;
    private final SortedMap<Key, List<Item>> items = new TreeMap<>();
    private final Map<Key, ResolveConflict> decisions = new ConcurrentHashMap<>();

    /** Changes up to this stamp are older than the store. */
    private long storeBegan;

    private boolean hasBegun;

    /** See {@link ApacheRuns}. */
    private long apacheUntilMillis;

    private static final class Item {
        private final Key key;
        private String source;
        private OfferedEntry offer;
        private boolean isDisputed;
        private boolean isDue;
        private @Nullable String refusal;
        private @Nullable Conflict conflict;

        Item(String source, OfferedEntry offer) {
            this.source = source;
            this.offer = offer;
            key = offer.entry().key();
        }
    }

    /** {@code wasServedSince} tells whether this group may have served a name after the deletion or the purge in a field of its entry. */
    PendingEntries(String self, ChangeRecorder recorder, BiPredicate<Entry, String> wasServedSince) {
        this.wasServedSince = wasServedSince;
        ownNames.add(self);
        this.recorder = recorder;
        catalog = recorder.catalog();
        tables = recorder.tables();
        losses = new Losses(tables);
    }

    /** Declares the store as new, once. Of the changes up to a stamp, it gets only what the other groups still agree on, and no topic. */
    void beginAfter(long stamp) {
        storeBegan = hasBegun ? storeBegan : stamp;
        hasBegun = true;
    }

    void ledByApacheUntil(long millis) {
        apacheUntilMillis = millis;
    }

    boolean isOlderThanStore(long stamp) {
        return stamp <= storeBegan;
    }

    /** No clock may decide about a user, because a fast one would skip a revocation. */
    private boolean isOlderThanStore(Key key, long stamp) {
        return isOlderThanStore(stamp)
                || (key.kind() != CatalogKind.USER && ChangeTag.millisOf(stamp) < apacheUntilMillis);
    }

    /** A change from before a rename lists the group under its former name. */
    void alsoNamed(String name) {
        ownNames.add(name);
    }

    void add(String source, OfferedEntry offer) {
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
        decisions.keySet().retainAll(items.keySet());
    }

    void clear() {
        items.clear();
    }

    int size() {
        return items.size();
    }

    boolean has(Key key) {
        return items.containsKey(key);
    }

    /** A subject's entry with all that is offered for it. */
    Entry merged(Key key) {
        return items.getOrDefault(key, List.of()).stream()
                .map(item -> item.offer.entry())
                .reduce(catalog.get(key), (known, offered) -> known.with(offered.fields()));
    }

    /** The changes that wait for an operator. */
    List<Conflict> conflicts() {
        return due().flatMap(item -> Stream.ofNullable(item.conflict))
                .distinct()
                .toList();
    }

    /** The next {@link #apply} follows this decision. Thread-safe. */
    void decide(ResolveConflict decision) {
        decisions.put(new Key(decision.isGroup() ? CatalogKind.GROUP : CatalogKind.TOPIC, decision.name()), decision);
    }

    private @Nullable ResolveConflict decisionOn(Key key, Conflict conflict) {
        ResolveConflict decision = decisions.get(key);
        return decision != null && decision.stamp() == conflict.stamp() ? decision : null;
    }

    private Stream<Item> due() {
        return items.values().stream().flatMap(List::stream).filter(item -> item.isDue);
    }

    /**
     * The subjects that clients must not use yet. A refused update, or deletion of a group, stops no client, because it may wait for
     * consumers to finish. Nor does an update that waits for an operator.
     */
    Set<Key> withheld(boolean mayApply) {
        return due().filter(item ->
                        (removes(item.offer.entry()) && (item.refusal == null || item.key.kind() != CatalogKind.GROUP))
                                || (mayApply && item.refusal == null && item.conflict == null)
                                || ((!mayApply || item.key.kind() == CatalogKind.USER) && restricts(item.key)))
                .map(item -> item.key)
                .collect(Collectors.toSet());
    }

    /** Whether the changes may take access from a user, or pause a consumer group. A slave serves on without any others. */
    private boolean restricts(Key key) {
        Entry merged = merged(key);
        Map<String, String> local = requireNonNullElse(tables.read(key), Map.of());
        Set<String> changed = merged.changedSince(catalog.get(key));
        // A deleted topic or group is refused anyway, and the rights on it are deleted too.
        changed.removeIf(field -> UserFields.isRightOn(field, (kind, name) -> deletes(merged(new Key(kind, name)))));
        Map<String, String> next = merged.applyTo(local, changed);
        return key.kind() == CatalogKind.USER
                ? merged.start() > catalog.get(key).start() || !UserFields.keepsAccess(local, next, changed)
                : changed.contains(PAUSED) && "true".equals(next.get(PAUSED));
    }

    /** The topics whose retention an entry names, whether or not this broker may apply it now. */
    Stream<Key> retentions() {
        return items.keySet().stream()
                .filter(key -> key.kind() == CatalogKind.TOPIC)
                .filter(key -> ChangeTag.mayKeepLonger(merged(key)::stampOf, catalog.get(key)::stampOf));
    }

    /** A line for each entry that the broker has refused. */
    List<String> refusals() {
        return due().filter(item -> item.refusal != null)
                .map(item -> item.key + ": " + item.refusal)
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
                        item.conflict = apply(item, keptUntilMillis);
                        item.refusal = null;
                    }
                } catch (RequestFailed refused) {
                    item.refusal = refused.remark();
                }
            }
            prune();
        } while (due().count() < before);
    }

    /** A group that has joined since the deletion has a later incarnation, if any. */
    boolean deletes(Entry entry) {
        return entry.stampOf(Entry.DELETED) > catalog.get(entry.key()).start()
                && !isOlderThanStore(entry.key(), entry.stampOf(Entry.DELETED))
                && (!entry.key().kind().holdsMessages()
                        || entry.groupsIn(Entry.DELETED).stream().anyMatch(ownNames::contains));
    }

    private boolean purges(Entry entry) {
        return entry.stampOf(Entry.PURGED) > catalog.get(entry.key()).stampOf(Entry.PURGED)
                && !isOlderThanStore(entry.key(), entry.stampOf(Entry.PURGED))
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

    boolean removes(Entry entry) {
        return removalsOf(entry).findAny().isPresent();
    }

    Stream<Entry> entries() {
        return items.values().stream().flatMap(List::stream).map(item -> item.offer.entry());
    }

    /** Returns what waits for an operator; null for nothing. */
    private @Nullable Conflict apply(Item item, long keptUntilMillis) {
        Entry offered = item.offer.entry();
        if (keptUntilMillis == UNDECIDED && removes(offered)) {
            return null;
        }
        Key key = item.key;
        Entry known = catalog.get(key);
        boolean purges = purges(offered) && ChangeTag.millisOf(offered.stampOf(Entry.PURGED)) >= keptUntilMillis;
        boolean deletes = deletes(offered)
                && !wasRecreatedBesideApache(item.offer)
                && (!key.kind().holdsMessages()
                        || ChangeTag.millisOf(offered.stampOf(Entry.DELETED)) >= keptUntilMillis);
        String removal = deletes ? Entry.DELETED : Entry.PURGED;
        if ((deletes || purges)
                && key.kind().holdsMessages()
                && tables.read(key) != null
                && wasServedSince.test(offered, removal)) {
            Conflict conflict = losses.ofRemoval(offered, removal);
            ResolveConflict decision = decisionOn(key, conflict);
            if (decision == null) {
                return conflict;
            }
            deletes &= !decision.keep();
            purges &= !decision.keep();
        }
        if (purges) {
            tables.purge(key.name(), offered.purgesAll() ? PurgeTopic.ALL - 1 : offered.purgedMillis());
        }
        boolean isKept = false;
        if (deletes) {
            isKept = !tryDelete(offered);
            recorder.store(Entry.empty(key)
                    .with(Map.of(Entry.DELETED, requireNonNull(offered.fields().get(Entry.DELETED)))));
        } else if (deletes(offered)) {
            // The present incarnation stays.
            recorder.store(known.with(offered.fields()));
            return null;
        }
        return update(item, known, isKept ? null : tables.read(key));
    }

    /** Commands are not recorded while a group runs Apache RocketMQ, so the source can have a user whose entry ends with a deletion. */
    private boolean wasRecreatedBesideApache(OfferedEntry offer) {
        long deleted = offer.entry().stampOf(Entry.DELETED);
        return offer.current() != null
                && offer.entry().latest() == deleted
                && ChangeTag.millisOf(deleted) < apacheUntilMillis;
    }

    /** Sets the fields, except those that would lose messages which nobody has agreed to lose. */
    private @Nullable Conflict update(Item item, Entry known, @Nullable Map<String, String> local) {
        Entry offered = item.offer.entry();
        Entry merged = known.with(offered.fields());
        Map<String, String> wanted = isOlderThanStore(item.key, merged.latest())
                ? adopted(item, merged, local)
                : wanted(item, known, merged, local);
        Conflict waiting = null;
        Set<String> lossy = local == null || wanted == null ? Set.of() : lossyFields(item, merged, local, wanted);
        if (local != null && wanted != null && !lossy.isEmpty()) {
            Conflict conflict = losses.ofUpdate(merged, lossy, local, wanted);
            ResolveConflict decision = decisionOn(item.key, conflict);
            if (decision == null || decision.keep()) {
                lossy.forEach(field -> wanted.compute(field, (same, value) -> local.get(field)));
            }
            waiting = decision == null ? conflict : null;
        }
        if (wanted != null && !wanted.equals(local)) {
            tables.write(item.key, wanted);
        }
        recorder.store(
                waiting == null ? merged : known.with(offered.without(lossy).fields()));
        return waiting;
    }

    /** The command's own check. It also covers a retention that its source has changed again without the catalog. */
    private Set<String> lossyFields(Item item, Entry merged, Map<String, String> local, Map<String, String> wanted) {
        Map<String, String> current = requireNonNullElse(item.offer.current(), wanted);
        return Losses.FIELDS.stream()
                .filter(field -> merged.key().kind() == CatalogKind.TOPIC
                        && !Objects.equals(local.get(field), wanted.get(field)))
                .filter(field -> merged.unconfirmedFor(field).stream().anyMatch(ownNames::contains)
                        || (field.equals(RETENTION) && !Objects.equals(current.get(field), wanted.get(field))))
                .filter(field -> tables.messagesLostBy(merged.key().name(), field, wanted.get(field)) > 0)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns false if a consumer group is in use, and has been created again. It then continues as that later group, because a
     * further attempt would remove what that one is owed.
     */
    private boolean tryDelete(Entry entry) {
        try {
            tables.delete(entry.key());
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

    private @Nullable Map<String, String> adopted(Item item, Entry entry, @Nullable Map<String, String> local) {
        Map<String, String> current = item.offer.current();
        if (item.isDisputed
                || entry.key().kind() == CatalogKind.TOPIC
                || entry.latest() == entry.stampOf(Entry.DELETED)) {
            return null;
        }
        // A store from Apache RocketMQ has no catalog either, but it has messages that no command has asked it to
        // expire.
        return entry.key().equals(DEFAULT_RETENTION) && hoursIn(current) < hoursIn(local) && tables.hasMessages()
                ? null
                : current;
    }

    private static long hoursIn(@Nullable Map<String, String> setting) {
        return Losses.hoursOf(setting == null ? null : setting.get(BrokerTables.VALUE));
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
        Entry applied = isWhole ? Entry.empty(key) : known;
        Set<String> names = merged.changedSince(applied);
        Map<String, String> base =
                requireNonNullElse(!isWhole ? local : merged.isComplete() ? null : current, Map.of());
        // Otherwise the source's values lack a change that this group has.
        Map<String, String> source = item.offer.entry().covers(merged) ? current : null;
        if (key.kind() == CatalogKind.USER) {
            names.removeIf(UserFields::isRight);
            Map<String, String> user = merged.applyTo(base, names);
            RightChanges.repeat(applied, merged, user, source);
            if (names.contains(UserFields.SECRET)) {
                user.put(UserFields.SEALED, current == null ? "" : current.getOrDefault(UserFields.SEALED, ""));
            }
            if (source != null) {
                UserFields.keepRevocations(source, user, name -> isWhole || names.contains(name));
            }
            return user;
        }
        if (key.kind() == CatalogKind.TOPIC && !isWhole && isRecreated) {
            // The command would have left this broker's topic as it is.
            LOG.warn("existing topic keeps its settings, see 'pharos doctor' topic=[{}]", key.name());
            names.removeIf(name -> !ChangeTag.precedes(merged.start(), merged.stampOf(name)));
        }
        if (source == null || item.isDisputed || isWhole) {
            return merged.applyTo(base, names);
        }
        // The source has undone these changes without the catalog.
        names.removeIf(name -> Objects.equals(source.get(name), base.get(name)));
        Map<String, String> wanted = merged.applyTo(base, names);
        if (key.kind() == CatalogKind.SETTING && !names.isEmpty()) {
            source.forEach((name, present) ->
                    wanted.merge(name, present, (recorded, same) -> setting(key, recorded, present)));
        }
        return wanted;
    }

    /** The source's present value, unless that expires messages earlier than any command has asked of this group. */
    private static String setting(Key key, String recorded, String present) {
        return key.name().equals(BrokerTables.RESERVED_HOURS) && Losses.hoursOf(present) < Losses.hoursOf(recorded)
                ? recorded
                : present;
    }

    /** What its source has had and lost, as by {@code mqadmin}, does not come back. */
    private boolean creates(Item item, Entry known, Entry merged) {
        List<String> groups = merged.groupsIn(Entry.GROUPS);
        return merged.stampOf(Entry.CREATED) > merged.stampOf(Entry.DELETED)
                && (merged.stampOf(Entry.GROUPS) > known.stampOf(Entry.GROUPS) || merged.start() > known.start())
                && (item.key.kind() != CatalogKind.TOPIC
                        || (groups.stream().anyMatch(ownNames::contains)
                                && !isOlderThanStore(merged.key(), merged.stampOf(Entry.GROUPS))))
                && (item.offer.current() != null
                        || (item.key.kind().holdsMessages() && merged.isComplete() && !groups.contains(item.source)));
    }
}
