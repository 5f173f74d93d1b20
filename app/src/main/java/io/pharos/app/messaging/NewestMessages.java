package io.pharos.app.messaging;

import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/** Reads the messages for {@code consume --last}. */
final class NewestMessages {
    private static final Duration POLL_TIME = Duration.ofMillis(200);
    private static final Comparator<ReceivedMessage> BY_AGE =
            Comparator.comparing(ReceivedMessage::storeTime).thenComparingLong(ReceivedMessage::queueOffset);

    private NewestMessages() {}

    /** The newest messages of all queues together, oldest first. Throws if a queue cannot be read. */
    static List<ReceivedMessage> read(PollConsumer consumer, List<MessageQueue> queues, int count) {
        consumer.assign(queues);
        Map<MessageQueue, Long> ends = new HashMap<>();
        for (MessageQueue queue : queues) {
            consumer.seek(queue, StartPosition.LATEST);
            long end = consumer.position(queue);
            consumer.seek(queue, StartPosition.EARLIEST);
            consumer.seek(queue, Math.max(consumer.position(queue), end - count));
            ends.put(queue, end);
        }
        PriorityQueue<ReceivedMessage> newest = new PriorityQueue<>(BY_AGE);
        while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
            for (ReceivedMessage message : consumer.poll(POLL_TIME)) {
                newest.add(message);
                if (newest.size() > count) {
                    newest.remove();
                }
            }
            consumer.fetchFailures().values().stream().findFirst().ifPresent(failure -> {
                throw failure;
            });
        }
        return newest.stream().sorted(BY_AGE).toList();
    }
}
