package io.pharos.broker.retention.tier;

import io.pharos.store.object.NoSuchObjectException;
import io.pharos.store.queue.Expiry;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.CorruptPackException;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import io.pharos.store.tier.PackName;
import io.pharos.store.tier.QueueSpan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Expires packs and deletes objects, during one term as the master. It deletes only what a confirmed tombstone names, so a
 * deposed master, a wrong prefix or an outdated catalog cannot make it delete an object that is in use. Not thread-safe.
 */
final class Cleaner {
    /** A deposed master's put can arrive after the deletion of its object. Its tombstone therefore stays this long. */
    static final Duration SWEEP_AFTER = Duration.ofDays(1);

    private static final int MAX_PER_STEP = 100;

    private final TierContext context;
    private final CatalogLog log;
    private final StandbyProgress standbys;

    /** For packs that were checked and kept, the topic with the longest retention. */
    private final Map<PackName, String> holders = new HashMap<>();

    /** For packs that are old enough to expire, the messages that still wait for their delivery. */
    private final Map<PackName, QueueSpan> awaited = new HashMap<>();

    /** Abandoned uploads whose objects this master has deleted once. */
    private final Set<String> deleted = new HashSet<>();

    Cleaner(TierContext context, CatalogLog log, StandbyProgress standbys) {
        this.standbys = standbys;
        this.context = context;
        this.log = log;
    }

    /** The last backup lists the packs that have expired since, so a restore needs them until the next one. */
    static boolean waitsForBackup(String key, ObjectCatalog.Tombstone tombstone, List<ObjectCatalog.Backup> backups) {
        return key.startsWith(PackName.PREFIX)
                && tombstone.abandonedMillis() < 0
                && !backups.isEmpty()
                && tombstone.offset() >= backups.getLast().offset();
    }

    /** Returns whether more is due. */
    boolean step() throws IOException {
        boolean hasMore = delete();
        hasMore |= expire();
        return delete() || hasMore;
    }

    /** In each retention class, packs are checked from the oldest on, up to one that is kept and younger than its class. */
    private boolean expire() throws IOException {
        context.bucketClock().check();
        Expiry expiry = context.store().expiry();
        Map<QueueKey, Long> waiting = expiry.waiting();
        Set<Integer> finishedClasses = new HashSet<>();
        int checked = 0;
        for (Pack pack : log.catalog().packs()) {
            int hours = pack.name().retentionHours();
            if (finishedClasses.contains(hours)) {
                continue;
            }

            String holder = holders.get(pack.name());
            QueueSpan span = awaited.get(pack.name());
            if ((holder == null || !keeps(holder, pack)) && (span == null || !waits(span, waiting))) {
                if (++checked > MAX_PER_STEP) {
                    return true;
                }
                if (tryExpire(pack, waiting)) {
                    continue;
                }
            }
            if (!isOlderThan(TimeUnit.HOURS.toMillis(hours), pack)) {
                finishedClasses.add(hours);
            }
        }
        return false;
    }

    private boolean isOlderThan(long millis, Pack pack) {
        return context.store().expiry().cutoff(millis).covers(pack.to(), pack.lastMillis());
    }

    private static boolean waits(QueueSpan span, Map<QueueKey, Long> waiting) {
        return span.end() > waiting.getOrDefault(span.queue(), Long.MAX_VALUE);
    }

    private boolean keeps(String topic, Pack pack) {
        return log.catalog().topicBytes().containsKey(topic)
                && !isOlderThan(context.retentionMillis().applyAsLong(topic), pack);
    }

    private boolean tryExpire(Pack pack, Map<QueueKey, Long> waiting) throws IOException {
        ObjectCatalog catalog = log.catalog();
        List<QueueSpan> spans;
        Stream<String> topics;
        try {
            spans = context.packs().spans(pack);
            topics = spans.stream()
                    .filter(span -> catalog.isVisible(span.queue(), pack))
                    .map(span -> span.queue().topic());
        } catch (IOException unreadable) {
            if (!(unreadable instanceof CorruptPackException
                    || unreadable.getCause() instanceof NoSuchObjectException)) {
                throw unreadable;
            }
            // Without its index, a pack stays as long as any topic that it may have.
            spans = List.of();
            topics = catalog.topicBytes().keySet().stream().filter(pack::mayHold);
        }
        String holder =
                topics.max(Comparator.comparingLong(context.retentionMillis())).orElse(null);
        if (holder != null && keeps(holder, pack)) {
            holders.put(pack.name(), holder);
            return false;
        }
        for (QueueSpan span : spans) {
            if (catalog.isVisible(span.queue(), pack) && waits(span, waiting)) {
                awaited.put(pack.name(), span);
                return false;
            }
        }
        Owner.require(context.objects(), log, context.settings());
        context.bucketClock().check();
        log.commit(new CatalogChange.Expire(pack, spans));
        holders.remove(pack.name());
        awaited.remove(pack.name());
        return true;
    }

    private boolean delete() throws IOException {
        ObjectCatalog catalog = log.catalog();
        // A standby that lacks a tombstone still lists the object, and would need it after a promotion.
        long copiedTo = standbys.copiedTo();
        List<Map.Entry<String, ObjectCatalog.Tombstone>> due = catalog.tombstones().entrySet().stream()
                .filter(tombstone -> tombstone.getValue().offset() < copiedTo)
                .filter(tombstone -> !(context.settings().backup()
                        && waitsForBackup(tombstone.getKey(), tombstone.getValue(), catalog.backups())))
                .filter(tombstone -> isFinal(tombstone.getValue()) || !deleted.contains(tombstone.getKey()))
                .limit(MAX_PER_STEP)
                .toList();
        if (due.isEmpty()) {
            return false;
        }
        Owner.require(context.objects(), log, context.settings());
        // No power failure may undo a tombstone whose object is gone.
        context.store().log().flush();
        List<String> done = new ArrayList<>();
        for (Map.Entry<String, ObjectCatalog.Tombstone> tombstone : due) {
            log.requireMaster();
            boolean isFinal = isFinal(tombstone.getValue());
            context.objects().delete(tombstone.getKey());
            (isFinal ? done : deleted).add(tombstone.getKey());
        }
        if (!done.isEmpty()) {
            log.commit(new CatalogChange.Done(done));
            done.forEach(deleted::remove);
        }
        return due.size() == MAX_PER_STEP;
    }

    private boolean isFinal(ObjectCatalog.Tombstone tombstone) {
        return tombstone.abandonedMillis() < 0
                || tombstone.abandonedMillis()
                        <= context.store()
                                .expiry()
                                .cutoff(SWEEP_AFTER.toMillis())
                                .millis();
    }
}
