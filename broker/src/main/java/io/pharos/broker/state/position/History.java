package io.pharos.broker.state.position;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The breaks of a log, from which each queue's generation follows. Thread-safe; reads take no lock. */
public final class History {
    /** The generation before the first break. */
    static final String FIRST = "0";

    static final int MAX_LOG_BREAKS = 100;
    static final int MAX_DELETIONS = 10_000;

    /** All breaks by generation, oldest first. Guarded by this. */
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    /** Those of the whole log, oldest first. */
    private volatile List<Entry> ofLog = List.of();

    /** Each topic's last deletion. */
    private final Map<String, Entry> deletions = new ConcurrentHashMap<>();

    private long sequence;

    /**
     * A break, with the deleted topic or null, and its place in the order of all breaks.
     *
     * @param ends those of the deleted topic, if they are known
     */
    record Entry(
            Break event,
            @Nullable String topic,
            long sequence,
            @Nullable AbandonedEnds ends) {}

    /** Adds a break of the whole log, or for a topic its deletion. Adding one again changes nothing. */
    public synchronized void add(Break event, @Nullable String topic) {
        Entry entry = new Entry(event, topic, sequence++, null);
        if (entries.putIfAbsent(event.generation(), entry) != null) {
            return;
        }
        if (topic == null) {
            List<Entry> next = new ArrayList<>(ofLog);
            next.add(entry);
            ofLog = List.copyOf(next);
        } else {
            Entry replaced = deletions.put(topic, entry);
            if (replaced != null) {
                entries.remove(replaced.event.generation());
            }
        }
        if (ofLog.size() > MAX_LOG_BREAKS) {
            forget(ofLog.get(0));
        }
        // Older breaks of the log go too, because the topic's consumers would seem to have missed them.
        while (deletions.size() > MAX_DELETIONS) {
            forget(entries.values().iterator().next());
        }
    }

    private void forget(Entry oldest) {
        entries.remove(oldest.event.generation());
        if (oldest.topic == null) {
            ofLog = List.copyOf(ofLog.subList(1, ofLog.size()));
        } else {
            deletions.remove(oldest.topic);
        }
    }

    /** Adds the deletion of a topic by a record. Each replica derives the same generation. */
    public synchronized void deleted(String topic, long logOffset, long nowMillis) {
        String before = ofLog.isEmpty() ? FIRST : ofLog.getLast().event.generation();
        String generation = Long.toHexString(Hashes.of(logOffset, before, topic));
        add(new Break(generation, Break.Cause.DELETION, logOffset, nowMillis), topic);
    }

    /** The time of the first break from a time on that may have lost records; {@link Long#MAX_VALUE} if there is none. */
    public long firstLossSince(long millis) {
        return ofLog.stream()
                .map(Entry::event)
                .filter(event -> event.cause() == Break.Cause.LOSS || event.cause() == Break.Cause.OTHER_STORE)
                .mapToLong(Break::millis)
                .filter(at -> at >= millis)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Records where the queues ended whose deletion has started a generation. */
    synchronized void setEnds(String generation, AbandonedEnds ends) {
        Entry entry = entries.get(generation);
        if (entry != null && entry.topic != null) {
            Entry completed = new Entry(entry.event, entry.topic, entry.sequence, ends);
            entries.put(generation, completed);
            deletions.put(entry.topic, completed);
        }
    }

    /** Where a topic's queues ended at its last deletion; null if that is not known. */
    @Nullable
    AbandonedEnds endsAtDeletion(String topic) {
        Entry deletion = deletions.get(topic);
        return deletion == null ? null : deletion.ends;
    }

    /** Restarts the period of doubt for the deleted topics that do not exist again yet. */
    public synchronized void renewDeletions(Predicate<String> exists, long nowMillis) {
        deletions.replaceAll((topic, entry) -> {
            if (exists.test(topic)) {
                return entry;
            }
            Break old = entry.event;
            Entry renewed = new Entry(
                    new Break(old.generation(), old.cause(), old.logOffset(), nowMillis),
                    topic,
                    entry.sequence,
                    entry.ends);
            entries.put(old.generation(), renewed);
            return renewed;
        });
    }

    /** The breaks that matter for a topic's queues, oldest first. A deletion makes earlier ones irrelevant. */
    public List<Break> of(String topic) {
        Entry deletion = deletions.get(topic);
        List<Entry> all = ofLog;
        List<Break> breaks = new ArrayList<>(all.size() + 1);
        if (deletion != null) {
            breaks.add(deletion.event);
        }
        for (Entry entry : all) {
            if (deletion == null || entry.sequence > deletion.sequence) {
                breaks.add(entry.event);
            }
        }
        return breaks;
    }

    /** The current generation of a topic's queues. */
    public String generation(String topic) {
        return generation(of(topic));
    }

    static String generation(List<Break> breaks) {
        return breaks.isEmpty() ? FIRST : breaks.getLast().generation();
    }

    /** Whether a generation is one of this history, and not of an abandoned or forgotten one. */
    public synchronized boolean contains(String generation) {
        return generation.equals(FIRST) || entries.containsKey(generation);
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries.values());
    }

    synchronized void clear() {
        entries.clear();
        deletions.clear();
        ofLog = List.of();
    }
}
