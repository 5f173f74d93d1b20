package io.pharos.protocol.internal.trace;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/** Collects trace records for a background writer. Adding never blocks; a full buffer drops the record. Thread-safe. */
public final class TraceBuffer {
    private static final int CAPACITY = 4_096;

    /**
     * At three bytes a character, these stay below Apache RocketMQ's 128,000 bytes of body and 32 KiB of properties.
     */
    private static final int MAX_BODY_CHARS = 38_000;

    private static final int MAX_KEY_CHARS = 8_000;

    private final BlockingQueue<Map.Entry<String, TraceRecord>> records = new ArrayBlockingQueue<>(CAPACITY);

    /**
     * One trace message.
     *
     * @param keys the ids and keys of all its records, by which tools find it
     */
    public record Batch(String source, String body, Set<String> keys, int records) {}

    /**
     * Returns false if the record was dropped.
     *
     * @param source only records of one source share a message
     */
    public boolean offer(String source, TraceRecord record) {
        return records.offer(Map.entry(source, record));
    }

    /** Removes all records. */
    public List<Batch> drain() {
        List<Map.Entry<String, TraceRecord>> all = new ArrayList<>();
        records.drainTo(all);
        Map<String, List<TraceRecord>> bySource = new LinkedHashMap<>();
        all.forEach(entry -> bySource.computeIfAbsent(entry.getKey(), source -> new ArrayList<>())
                .add(entry.getValue()));
        List<Batch> batches = new ArrayList<>();
        bySource.forEach((source, own) -> {
            for (Iterator<TraceRecord> rest = own.iterator(); rest.hasNext(); ) {
                batches.add(nextBatch(source, rest));
            }
        });
        return batches;
    }

    private static Batch nextBatch(String source, Iterator<TraceRecord> rest) {
        StringBuilder body = new StringBuilder();
        Set<String> keys = new LinkedHashSet<>();
        int keyChars = 0;
        int count = 0;
        while (rest.hasNext() && body.length() < MAX_BODY_CHARS && keyChars < MAX_KEY_CHARS) {
            TraceRecord record = rest.next();
            body.append(record.text());
            count++;
            for (String key : (record.messageId() + " " + String.join(" ", record.keys())).split(" ", -1)) {
                keyChars += !key.isEmpty() && keys.add(key) ? key.length() + 1 : 0;
            }
        }
        return new Batch(source, body.toString(), keys, count);
    }
}
