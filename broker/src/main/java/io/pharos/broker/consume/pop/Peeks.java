package io.pharos.broker.consume.pop;

import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.message.Records;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks at what pops would deliver, without changing anything. Thread-safe. */
record Peeks(PopContext context) {
    private static final int PEEK_BYTES = 256 * 1024;

    /** The messages that pops would deliver next. May wait for the disk. */
    Popped peek(PeekMessage request) {
        String topic = request.topic();
        List<GroupQueue> all = context.rules().queues(request.group(), topic, request.queueId());
        int max = Math.min(request.maxMessages(), PopMessage.MAX_MESSAGES);
        List<Popped.Delivery> messages = new ArrayList<>();
        List<ReadResult> reads = new ArrayList<>();
        long nowMillis = context.setup().clock().wallMillis();
        long remaining = 0;
        int bytes = 0;
        try {
            for (GroupQueue queue : select(all, topic, request.queueId())) {
                PopQueue.Offer offer = preview(context, queue, nowMillis, null);
                long next = Math.max(offer.next(), context.source().minOffset(queue.topic(), queue.queueId()));
                remaining += offer.due().size() + context.source().maxOffset(queue.topic(), queue.queueId()) - next;
                for (int i = 0; i <= offer.due().size() && messages.size() < max && bytes < PEEK_BYTES; i++) {
                    Lease due = i < offer.due().size() ? offer.due().get(i) : null;
                    ReadResult found = context.source()
                            .readBlocking(new QueueRead(
                                    queue.topic(),
                                    queue.queueId(),
                                    due == null ? next : due.offset(),
                                    due == null ? max - messages.size() : 1,
                                    PEEK_BYTES,
                                    TagFilter.ALL,
                                    due == null ? queue.group() : null,
                                    false,
                                    false,
                                    new QueueRead.Receiver(null, due == null ? Long.MAX_VALUE : due.offset() + 1)));
                    reads.add(found);
                    bytes += found.bytes();
                    found.buffers().stream()
                            .flatMap(buffer -> Records.of(buffer).stream())
                            .forEach(record ->
                                    messages.add(new Popped.Delivery(queue, record, due == null ? 0 : due.attempts())));
                }
            }
        } catch (IOException failure) {
            reads.forEach(ReadResult::release);
            throw PopService.unreadable(failure);
        }
        return new Popped(0, messages, Math.max(0, remaining - messages.size()), reads);
    }

    /** What a queue offers to a poll, or to an unordered pop, without starting the queue. */
    static PopQueue.Offer preview(PopContext context, GroupQueue key, long nowMillis, @Nullable Poll poll)
            throws IOException {
        PopQueue queue = context.state().find(key);
        if (queue == null || context.offsets().isOutdated(key, queue)) {
            queue = new PopQueue(context.offsets().start(key));
        }
        if (queue.passedOverBytes() > 0) {
            return new PopQueue.Offer(List.of(), false, queue.firstUndelivered(), 0);
        }
        return poll == null
                ? queue.offer(nowMillis, PopMessage.MAX_MESSAGES, false, 0)
                : queue.offer(nowMillis, 1, poll.request().ordered(), poll.attemptHash());
    }

    /** The queues that a request names. Any request reads those of a retry topic too. */
    static List<GroupQueue> select(List<GroupQueue> all, String topic, int queueId) {
        return queueId < 0
                ? all
                : all.stream()
                        .filter(queue ->
                                queue.queueId() == queueId || !queue.topic().equals(topic))
                        .toList();
    }
}
