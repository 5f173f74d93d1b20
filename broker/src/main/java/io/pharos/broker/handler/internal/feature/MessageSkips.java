package io.pharos.broker.handler.internal.feature;

import io.pharos.broker.client.ConsumerGroup;
import io.pharos.broker.client.internal.feature.ClientsFeature;
import io.pharos.broker.offset.Offsets;
import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.broker.pop.internal.PopStatus;
import io.pharos.broker.pop.internal.feature.PopFeature;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.SkipMessage;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/** Moves a group past the message that blocks it, and keeps that message as a dead letter. Thread-safe; blocks. */
record MessageSkips(
        MessageStore store, Offsets offsets, ClientsFeature clients, ProgressFeature progress, PopFeature pops) {
    /** The consumer is known to be blocked, so it is not worth waiting long for its next pull. */
    private static final Duration NOTIFY_AFTER = Duration.ofSeconds(1);

    SkipMessage.Skipped skip(SkipMessage request, String host) throws IOException {
        GroupQueue queue = new GroupQueue(request.group(), request.topic(), request.queueId());
        GetGroupLag.Queue position = positionOf(queue);
        long offset = request.offset() == SkipMessage.OLDEST ? position.first() : request.offset();
        boolean isPopped = isPopped(queue, offset);
        if (position.unconsumed() == 0) {
            throw refusal(queue, "has consumed all messages");
        }
        if (!isPopped && offset != position.first()) {
            throw refusal(queue, "waits for offset " + position.first() + ", not for " + offset);
        }
        MessageRecord record = read(queue, offset);
        if (!request.dryRun()) {
            // The dead letter comes first, so that a crash can repeat the message but not lose it.
            RepairFeature.await(pops.deadLetter(queue.group(), record.physicalOffset(), host));
            movePast(queue, offset, isPopped);
        }
        String key = MessageProperties.get(record.properties(), MessageProperties.UNIQUE_KEY);
        return new SkipMessage.Skipped(
                offset,
                key == null || key.isBlank() ? MessageId.text(record.storeHost(), record.physicalOffset()) : key,
                record.storeMillis(),
                isPopped ? 0 : Math.max(0, position.inFlight() - 1));
    }

    private GetGroupLag.Queue positionOf(GroupQueue queue) {
        if (!clients.names().hasGroup(queue.group())) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "Group " + Quoted.bounded(queue.group()) + " does not exist");
        }
        if (clients.names().topic(queue.topic()) == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST, "Topic " + Quoted.bounded(queue.topic()) + " does not exist");
        }
        if (!progress.lag().topicsOf(queue.group()).contains(queue.topic())) {
            throw refusal(queue, "has no offset; broadcasting and lite consumers keep their own");
        }
        return progress.lag().of(queue.group(), queue.topic()).stream()
                .filter(position -> position.queueId() == queue.queueId())
                .findFirst()
                .orElseThrow(() -> refusal(queue, "cannot be blocked, because the topic has no such queue"));
    }

    /** Whether the message has a receipt, and no consumer that pulls has taken over since. */
    private boolean isPopped(GroupQueue queue, long offset) {
        PopStatus status = pops.service().statusOf(queue, offset);
        ConsumerGroup online = clients.registry().group(queue.group());
        boolean isPulled = online != null
                && online.members().stream()
                        .filter(member -> member.subscriptions().containsKey(queue.topic()))
                        .anyMatch(member -> member.membership().isPushed()
                                ? !pops.assignsPop(queue.group(), queue.topic())
                                : !"CONSUME_POP".equals(member.membership().consumeType()));
        return status != null && status.visibleAt() >= 0 && !isPulled;
    }

    private MessageRecord read(GroupQueue queue, long offset) throws IOException {
        Found found = store.read(queue.topic(), queue.queueId(), offset, 1, 1, TagFilter.ALL);
        try {
            return found.buffers().stream()
                    .flatMap(buffer -> Records.of(buffer).stream())
                    .filter(record -> record.queueOffset() == offset)
                    .map(MessageRecord::copy)
                    .findFirst()
                    .orElseThrow(() -> refusal(
                            queue,
                            "waits for offset " + offset
                                    + ", which cannot be read; run 'pharos group reset' with --queue and --offset"));
        } finally {
            found.release();
        }
    }

    private void movePast(GroupQueue queue, long offset, boolean isPopped) {
        if (isPopped) {
            RepairFeature.await(pops.service().finish(queue, offset, offset + 1));
        } else if (offsets.find(queue.group(), queue.topic(), queue.queueId()).orElse(0) <= offset) {
            offsets.reset(queue.group(), queue.topic(), queue.queueId(), offset + 1);
            progress.notices().reset(queue.group(), queue.topic(), Set.of(queue.queueId()), NOTIFY_AFTER);
        }
    }

    private static RequestFailed refusal(GroupQueue queue, String reason) {
        return new RequestFailed(
                ResponseCode.INVALID_PARAMETER,
                "nothing skipped: in queue " + queue.queueId() + " of topic " + Quoted.bounded(queue.topic())
                        + ", group " + Quoted.bounded(queue.group()) + " " + reason);
    }
}
