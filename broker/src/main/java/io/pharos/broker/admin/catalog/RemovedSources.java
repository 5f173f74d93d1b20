package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Declines the changes that only a removed group has, when that group returns. Those of users still count, because each may be a
 * revocation. One thread uses it.
 */
final class RemovedSources {
    private static final Logger LOG = LoggerFactory.getLogger(RemovedSources.class);

    private final String self;
    private final ChangeRecorder recorder;
    private final PendingEntries backlog;
    private final List<Entry> ended = new ArrayList<>();
    private Map<String, Long> stamps = Map.of();

    RemovedSources(String self, ChangeRecorder recorder, PendingEntries backlog) {
        this.self = self;
        this.recorder = recorder;
        this.backlog = backlog;
    }

    /** Begins a round with the name servers' {@link NoteKeys#STAMPS}. */
    void begin(Map<String, Long> listed) {
        stamps = listed;
        ended.clear();
    }

    private String markOf(String source) {
        return NoteKeys.STAMPS + " " + self + " " + NoteKeys.removal(source);
    }

    /** The time of a removal that this group has not dealt with; otherwise 0. A restored group gets its own mark from the source. */
    private long removalOf(String source) {
        long millis = stamps.getOrDefault(NoteKeys.removal(source), 0L);
        Entry mark = backlog.merged(new Key(CatalogKind.CLUSTER, markOf(source)));
        return ChangeTag.millisOf(mark.latest()) < millis ? millis : 0;
    }

    /** Whether one of these groups has returned from a removal that this group has not dealt with. */
    boolean hasReturned(Collection<String> sources) {
        return sources.stream().anyMatch(source -> removalOf(source) > 0);
    }

    /** Passes an offer on to the backlog, unless it has ended with the removal of its source. */
    void add(String source, OfferedEntry offer) {
        Entry entry = offer.entry();
        long lacking = entry.latestBeyond(recorder.catalog().get(entry.key()));
        if (!List.of(CatalogKind.USER, CatalogKind.CLUSTER).contains(entry.key().kind())
                && !backlog.isOlderThanStore(lacking)
                && removalOf(source) > 0
                && ChangeTag.millisOf(lacking) <= removalOf(source)) {
            ended.add(entry);
        } else {
            backlog.add(source, offer);
        }
    }

    /**
     * Stores the ended changes without applying them. All members have responded, and none has offered them.
     *
     * @param sources the groups that have responded
     */
    void decline(Collection<String> sources) {
        if (ended.stream().anyMatch(entry -> backlog.has(entry.key()))) {
            return;
        }
        synchronized (recorder) {
            for (Entry entry : ended) {
                Entry known = recorder.catalog().get(entry.key());
                if (!known.covers(entry)) {
                    LOG.warn("change of a removed broker group declined subject=[{}]", entry.key());
                    recorder.store(entry.with(withoutRemovals(entry, known)));
                }
            }
            sources.stream()
                    .filter(source -> removalOf(source) > 0)
                    .forEach(source -> recorder.mark(markOf(source), removalOf(source)));
        }
        ended.clear();
    }

    /** The other members fetch the entry from this one, so it must name none of them. The source gets a consumer group back. */
    private Map<String, Entry.Version> withoutRemovals(Entry entry, Entry known) {
        Map<String, Entry.Version> fields = new TreeMap<>();
        long deleted = entry.stampOf(Entry.DELETED);
        if (deleted > known.start() && entry.key().kind().holdsMessages()) {
            fields.put(Entry.DELETED, Entry.Version.ofGroups(deleted + 1, List.of()));
            if (entry.key().kind() == CatalogKind.GROUP) {
                fields.put(Entry.CREATED, new Entry.Version(deleted + 2, ""));
                fields.put(Entry.GROUPS, Entry.Version.ofGroups(deleted + 2, List.of(self)));
            }
        }
        if (entry.stampOf(Entry.PURGED) > known.stampOf(Entry.PURGED)) {
            fields.put(Entry.PURGED, Entry.Version.ofGroups(entry.stampOf(Entry.PURGED) + 1, List.of()));
        }
        return fields;
    }
}
