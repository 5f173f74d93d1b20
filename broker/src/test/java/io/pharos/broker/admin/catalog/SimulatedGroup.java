package io.pharos.broker.admin.catalog;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A broker group with the real catalog code, whose tables are maps. */
final class SimulatedGroup implements Tables {
    final String name;
    final Catalog catalog = new Catalog();
    final ChangeRecorder recorder =
            new ChangeRecorder(catalog, this, entry -> catalog.apply(ByteBuffer.wrap(Catalog.record(entry)), 0));
    final Map<Key, Map<String, String>> rows = new TreeMap<>();

    /** For each subject, when it came to exist here. It stands for the messages that a deletion would remove. */
    final Map<Key, Long> born = new TreeMap<>();

    final Map<String, Long> purgedMillis = new TreeMap<>();
    final Set<Key> refused = new HashSet<>();

    /** The names that it has served after their deletion. */
    final Set<Key> served = new HashSet<>();

    /** What any change of a topic's read queues or retention would lose. */
    long messages;

    PendingEntries backlog;
    ChangeNotes notes;
    boolean isUp = true;
    long now;

    record Image(ByteBuffer catalog, Map<Key, Map<String, String>> rows, Map<Key, Long> born) {}

    SimulatedGroup(String name) {
        this.name = name;
        restart();
    }

    void restart() {
        backlog = new PendingEntries(name, recorder, (entry, field) -> served.contains(entry.key()));
        notes = new ChangeNotes(name, recorder);
    }

    Image image() throws IOException {
        return new Image(ByteBuffer.wrap(catalog.snapshot().encode()), Map.copyOf(rows), Map.copyOf(born));
    }

    void restore(Image image) throws IOException {
        catalog.restore(Json.bytes(image.catalog.duplicate()));
        rows.clear();
        rows.putAll(image.rows);
        born.clear();
        born.putAll(image.born);
        restart();
    }

    void fetchFrom(SimulatedGroup other) {
        int bucket = 0;
        do {
            long[] digests = Page.parseDigests(Page.formatDigests(catalog.digests()));
            Page page = Page.decode(ByteBuffer.wrap(Page.ofDifferences(other.catalog, other, digests, bucket, Set.of())
                    .encode()));
            page.offers().forEach(offer -> backlog.add(other.name, offer));
            bucket = page.nextBucket();
        } while (bucket > 0);
        backlog.markDue();
    }

    void catchUpWith(SimulatedGroup... others) {
        Stream.of(others).forEach(this::fetchFrom);
        backlog.apply(0, () -> true);
    }

    /** A command's request. An update of a missing subject is refused, and a creation changes no existing one. */
    void serve(Key key, ChangeTag tag, Map<String, String> fields) {
        recorder.change(key, tag, fields.keySet(), () -> {
            if (rows.containsKey(key) == (tag.mode() == ChangeTag.Mode.CREATE)) {
                return false;
            }
            Map<String, String> next = new TreeMap<>(rows.getOrDefault(key, Map.of()));
            next.putAll(fields);
            write(key, next);
            return true;
        });
    }

    void serveDeletion(Key key, ChangeTag tag) {
        recorder.delete(key, tag, () -> delete(key));
    }

    @Override
    public Map<String, String> read(Key key) {
        return rows.get(key);
    }

    @Override
    public void write(Key key, Map<String, String> fields) {
        if (refused.contains(key)) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, "not now");
        }
        rows.put(key, Map.copyOf(fields));
        born.putIfAbsent(key, now);
    }

    @Override
    public void purge(String topic, long millis) {
        purgedMillis.put(topic, millis);
    }

    @Override
    public long messages(Key key) {
        return messages;
    }

    @Override
    public boolean hasMessages() {
        return messages > 0;
    }

    @Override
    public long messagesLostBy(String topic, String field, String value) {
        return messages;
    }

    @Override
    public void delete(Key key) {
        rows.remove(key);
        born.remove(key);
    }
}
