package io.pharos.app.messaging;

import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Pulls all queues of a topic from a group's offsets, and commits them. Unlike a member, it shares no queues with other
 * readers, so each of them gets every message, as a broadcast promises. Not thread-safe.
 */
final class BroadcastReader {
    private static final long NONE = -1;

    private final PollConsumer consumer;
    private final GroupOffsets offsets;
    private final FromOption start;

    /** The queues that were moved to their start, with the group's offset. */
    private final Map<MessageQueue, Long> committed = new HashMap<>();

    /** Why the last poll has left out a queue. */
    private @Nullable UnavailableException unstarted;

    /** {@code consumer} is unregistered, and so knows nothing of the group's offsets. */
    BroadcastReader(PollConsumer consumer, GroupOffsets offsets, FromOption start) {
        this.consumer = consumer;
        this.offsets = offsets;
        this.start = start;
    }

    /** Returns no messages only at the timeout. A queue waits while its offset cannot be read. */
    List<ReceivedMessage> poll(Duration timeout, int maxMessages) {
        while (true) {
            List<MessageQueue> queues = consumer.assignment();
            unstarted = null;
            queues.stream().filter(queue -> !committed.containsKey(queue)).forEach(this::trySeekToStart);
            List<ReceivedMessage> polled = consumer.poll(timeout, maxMessages);
            // The other queues are read again, from the right offset.
            List<ReceivedMessage> messages = polled.stream()
                    .filter(message -> committed.containsKey(message.queue()))
                    .toList();
            if (!messages.isEmpty() || (polled.isEmpty() && queues.containsAll(consumer.assignment()))) {
                return messages;
            }
        }
    }

    private void trySeekToStart(MessageQueue queue) {
        try {
            OptionalLong stored = offsets.find(queue);
            if (stored.isPresent()) {
                consumer.seek(queue, stored.getAsLong());
            } else {
                consumer.seek(queue, start.position());
            }
            committed.put(queue, stored.orElse(NONE));
        } catch (UnavailableException failure) {
            unstarted = failure;
        }
    }

    /** Stores the position after the polled messages in each queue. Throws if a queue was left out. */
    void commit() {
        committed.keySet().retainAll(consumer.assignment());
        committed.replaceAll((queue, before) -> {
            long position = consumer.position(queue);
            if (position != before) {
                offsets.commit(queue, position);
            }
            return position;
        });
        if (unstarted != null) {
            throw unstarted;
        }
    }
}
