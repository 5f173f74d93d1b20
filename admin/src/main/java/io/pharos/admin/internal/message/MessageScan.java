package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.route.TopicConfig;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a topic in the order of store times, forward or backward, in short steps. The caller keeps the positions between the steps,
 * so it can show progress and stop at any time. A position is the offset between the older and the newer messages of a queue.
 */
public final class MessageScan {
    private static final int MAX_STEP_MESSAGES = 5_000;
    private static final int MAX_STEP_BYTES = 16 << 20;
    private static final int MAX_BUFFERED = 512;
    private static final int MAX_BATCH = 32;
    private static final int MAX_LIMIT = 10_000;
    private static final int MAX_RESULT_BYTES = 24 << 20;

    private final AdminClient client;
    private final String topic;
    private final MessageFinder.TimeRange range;
    private final MessageFilter filter;
    private final boolean backward;

    /**
     * The result of one step. Positions are by broker and queue id.
     *
     * @param messages in the order of reading
     * @param remaining an upper bound of the messages that further steps would read
     */
    public record Page(
            List<MessagePreview> messages,
            Map<String, List<Long>> start,
            Map<String, List<Long>> next,
            int scanned,
            long remaining) {}

    /** The result of several steps. */
    record Found(List<StoredMessage> messages, long scanned, long remaining) {}

    private record Entry(long storeMillis, long offset, int bytes, Optional<MessagePreview> match) {}

    public MessageScan(
            AdminClient client, String topic, MessageFinder.TimeRange range, MessageFilter filter, boolean backward) {
        this.client = client;
        this.topic = topic;
        this.range = range;
        this.filter = filter;
        this.backward = backward;
    }

    /** The first matches in the whole range, with their whole bodies. With a key, also those that still wait. */
    public Partial<List<StoredMessage>> find(int limit) {
        Partial<Found> queued = findQueued(limit, Integer.MAX_VALUE);
        Partial<List<StoredMessage>> waiting = waiting();
        List<StoredMessage> all = Stream.concat(queued.value().messages.stream(), waiting.value().stream())
                .sorted(byStoreTime())
                .limit(limit)
                .toList();
        if (all.isEmpty()) {
            filter.refuseSql();
        }
        return new Partial<>(all, queued.failures()).plus(waiting.failures());
    }

    private Comparator<StoredMessage> byStoreTime() {
        Comparator<StoredMessage> forward = Comparator.comparing(StoredMessage::storeTime);
        return backward ? forward.reversed() : forward;
    }

    private Partial<List<StoredMessage>> waiting() {
        String key = filter.key();
        return key == null || key.isBlank()
                ? new Partial<>(List.of(), List.of())
                : new MessageFinder(client).waiting(topic, key, range, filter);
    }

    Partial<Found> findQueued(int limit, int maxSteps) {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw AdminException.invalid("the limit must be from 1 to " + MAX_LIMIT);
        }
        long startMillis = backward ? range.toMillis() : range.fromMillis();
        Instant start = startMillis == Long.MAX_VALUE
                ? null
                : Instant.ofEpochMilli(Math.max(0, startMillis + (backward ? 1 : -1)));
        Partial<List<StoredMessage>> found = new Partial<>(new ArrayList<>(), List.of());
        Map<String, List<Long>> positions = Map.of();
        long bytes = 0;
        long scanned = 0;
        long remaining = 1;
        for (int steps = 0; remaining > 0 && found.value().size() < limit && steps < maxSteps; steps++) {
            Partial<Page> page =
                    stepInQueues(start, positions, limit - found.value().size());
            for (MessagePreview preview : page.value().messages) {
                bytes += preview.bodyBytes();
                if (bytes > MAX_RESULT_BYTES && !found.value().isEmpty()) {
                    throw AdminException.invalid("the matching messages are too large; lower the limit");
                }
                found.value().add(whole(preview));
            }
            found = found.plus(page.failures());
            positions = page.value().next;
            scanned += page.value().scanned;
            remaining = page.value().remaining;
        }
        return new Partial<>(new Found(found.value(), scanned, remaining), found.failures());
    }

    private StoredMessage whole(MessagePreview preview) {
        StoredMessage part = preview.message();
        return preview.truncated()
                ? new MessageFinder(client)
                        .at(part.broker(), topic, part.queueId(), part.offset())
                        .orElseThrow(() -> AdminException.rejected(
                                "message " + part.id() + " can no longer be read; search again"))
                : part;
    }

    /**
     * A queue without a position begins at {@code start}, or without one at the end that the direction leads away from.
     * The first step of a search by key also returns up to {@code limit} messages that still wait.
     */
    public Partial<Page> step(@Nullable Instant start, Map<String, List<Long>> positions, int limit) {
        Partial<Page> queued = stepInQueues(start, positions, limit);
        Page page = queued.value();
        Partial<List<StoredMessage>> waiting = positions.isEmpty() ? waiting() : new Partial<>(List.of(), List.of());
        Stream<MessagePreview> added = waiting.value().stream()
                .filter(message -> start == null || message.storeTime().isBefore(start) == backward)
                .sorted(byStoreTime())
                .limit(limit)
                .map(MessagePreview::of);
        List<MessagePreview> all = Stream.concat(added, page.messages.stream()).toList();
        if (all.isEmpty() && page.remaining == 0) {
            filter.refuseSql();
        }
        return new Partial<>(new Page(all, page.start, page.next, page.scanned, page.remaining), queued.failures())
                .plus(waiting.failures());
    }

    private Partial<Page> stepInQueues(@Nullable Instant start, Map<String, List<Long>> positions, int limit) {
        Partial<Map<BrokerClient, TopicConfig>> brokers = new TopicAdmin(client).locateReadable(topic);
        List<Source> sources = new ArrayList<>();
        brokers.value().forEach((broker, config) -> {
            List<Long> known = positions.getOrDefault(broker.name(), List.of());
            List<QueueRange> queues = broker.ranges(config);
            for (int id = 0; id < config.readQueues(); id++) {
                long position = id < known.size()
                        ? known.get(id)
                        : start != null ? broker.offsetAt(topic, id, start) : backward ? Long.MAX_VALUE : 0;
                sources.add(new Source(broker, id, queues.get(id), position));
            }
        });
        return new Partial<>(merge(sources, positions, limit), brokers.failures());
    }

    private Page merge(List<Source> sources, Map<String, List<Long>> positions, int limit) {
        Map<String, List<Long>> start = positionsOf(sources, positions);
        int batch = Math.max(1, Math.min(MAX_BATCH, MAX_BUFFERED / Math.max(1, sources.size())));
        Comparator<Source> order = Comparator.comparingLong((Source source) -> source.buffer.getFirst().storeMillis)
                .thenComparing(source -> source.broker.name())
                .thenComparingInt(source -> source.queueId);
        PriorityQueue<Source> heads = new PriorityQueue<>(backward ? order.reversed() : order);
        sources.stream().filter(source -> source.fill(batch)).forEach(heads::add);
        List<MessagePreview> found = new ArrayList<>();
        int scanned = 0;
        long bytes = 0;
        while (!heads.isEmpty() && found.size() < limit && scanned < MAX_STEP_MESSAGES && bytes < MAX_STEP_BYTES) {
            Source source = heads.remove();
            Entry entry = source.buffer.removeFirst();
            source.position = backward ? entry.offset : entry.offset + 1;
            if (range.contains(entry.storeMillis)) {
                entry.match.ifPresent(found::add);
            }
            scanned++;
            bytes += entry.bytes;
            if (source.fill(batch)) {
                heads.add(source);
            }
        }
        return new Page(
                found,
                start,
                positionsOf(sources, positions),
                scanned,
                heads.stream().mapToLong(Source::remaining).sum());
    }

    /** A broker that does not respond keeps its earlier positions. */
    private static Map<String, List<Long>> positionsOf(List<Source> sources, Map<String, List<Long>> earlier) {
        Map<String, List<Long>> all = new TreeMap<>();
        sources.forEach(source -> all.computeIfAbsent(source.broker.name(), name -> new ArrayList<>())
                .add(source.position));
        earlier.forEach(all::putIfAbsent);
        return all;
    }

    /** One queue. */
    private final class Source {
        final BrokerClient broker;
        final int queueId;
        final QueueRange bounds;
        final Deque<Entry> buffer = new ArrayDeque<>();
        long position;

        Source(BrokerClient broker, int queueId, QueueRange bounds, long position) {
            this.broker = broker;
            this.queueId = queueId;
            this.bounds = bounds;
            this.position = Math.max(bounds.min(), Math.min(bounds.max(), position));
        }

        long remaining() {
            return backward ? position - bounds.min() : bounds.max() - position;
        }

        /** Returns whether the queue has a next message before the end of the range. */
        boolean fill(int batch) {
            while (buffer.isEmpty() && remaining() > 0) {
                long count = Math.min(batch, remaining());
                long from = backward ? position - count : position;
                QueueCursor cursor = new QueueCursor(broker, topic, queueId, from, from + count);
                while (cursor.hasNext()) {
                    cursor.next().stream()
                            .filter(record -> record.queueOffset() >= from)
                            .map(record -> new Entry(
                                    record.storeMillis(),
                                    record.queueOffset(),
                                    record.size(),
                                    filter.select(broker.name(), record).map(MessagePreview::of)))
                            .forEach(backward ? buffer::addFirst : buffer::addLast);
                }
                if (buffer.isEmpty()) {
                    position = backward ? from : from + count;
                }
            }
            Entry next = buffer.peekFirst();
            return next != null
                    && (backward ? next.storeMillis >= range.fromMillis() : next.storeMillis <= range.toMillis());
        }
    }
}
