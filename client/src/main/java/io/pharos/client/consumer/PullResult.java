package io.pharos.client.consumer;

import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.Rpc;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.pull.ContinuedPull;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A decoded pull response.
 *
 * @param moved whether the broker directs the consumer to another offset
 * @param logId see {@link ContinuedPull}; null from a slave and from Apache RocketMQ
 */
record PullResult(
        boolean moved,
        PullMessage.Answer offsets,
        List<PulledMessage> messages,
        @Nullable String logId) {
    static PullResult decode(String address, Command response, long offset, AssignedQueue queue, Namespace namespace) {
        String logId = response.ext().get(ContinuedPull.LOG_ID);
        List<PulledMessage> messages = switch (response.code()) {
            case ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY, ResponseCode.PULL_OFFSET_MOVED ->
                List.of();
            default -> messages(Rpc.checked(address, response).body(), offset, queue, namespace, logId != null);
        };
        return new PullResult(
                response.code() == ResponseCode.PULL_OFFSET_MOVED,
                PullMessage.Answer.from(response.ext()),
                messages,
                logId);
    }

    private static List<PulledMessage> messages(
            ByteBuffer body, long offset, AssignedQueue queue, Namespace namespace, boolean isFromPharos) {
        MessageQueue source = namespace.unwrap(queue.id);
        boolean retried = source.topic().startsWith(Names.RETRY);
        List<PulledMessage> messages = new ArrayList<>();
        int at = body.position();
        while (at < body.limit()) {
            MessageRecord record = MessageRecord.at(body, at, body.limit());
            if (record == null) {
                throw new CorruptMessageException(
                        "a pull from " + source
                                + " returned a corrupt record; check the broker's store, or reset the offset past it",
                        null);
            }
            at += record.size();
            if (InnerBatch.isBatch(record.sysFlag())) {
                addMembers(record, offset, queue.subscription.tags(), source, isFromPharos, messages);
            } else if (matches(record, queue.subscription.tags())) {
                String origin =
                        retried ? MessageProperties.get(record.properties(), MessageProperties.RETRY_TOPIC) : null;

                messages.add(new PulledMessage(
                        record, origin == null ? source.topic() : namespace.unwrap(origin), source, 0));
            }
        }
        return messages;
    }

    /** Apache RocketMQ returns a whole batch also for an offset within it. */
    private static void addMembers(
            MessageRecord record,
            long offset,
            Set<String> tags,
            MessageQueue source,
            boolean isFromPharos,
            List<PulledMessage> messages) {
        BatchMembers members;
        try {
            members = BatchMembers.of(record);
        } catch (IOException corrupt) {
            throw new CorruptMessageException(
                    "the batch at offset " + record.queueOffset() + " of " + source + " is corrupt: "
                            + corrupt.getMessage() + "; check the broker's store, or reset the offset past it",
                    corrupt);
        }
        for (int i = (int) Math.max(0, Math.min(members.count(), offset - record.queueOffset()));
                i < members.count();
                i++) {
            if (tags.isEmpty() || hasTag(members.properties(i), tags)) {
                messages.add(new PulledMessage(members, i, source, isFromPharos));
            }
        }
    }

    /** Brokers compare only the hashes of tags. */
    static boolean matches(MessageRecord record, Set<String> tags) {
        return tags.isEmpty() || hasTag(record.properties(), tags);
    }

    private static boolean hasTag(String properties, Set<String> tags) {
        String tag = MessageProperties.get(properties, MessageProperties.TAGS);
        return tag != null && tags.contains(tag);
    }
}
