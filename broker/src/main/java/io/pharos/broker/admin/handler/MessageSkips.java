package io.pharos.broker.admin.handler;

import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopFeature;
import io.pharos.broker.consume.pop.PopStatus;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.protocol.broker.Subscription;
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
import io.pharos.store.TagFilter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Moves a group past the message that blocks it, and keeps that message as a dead letter. Thread-safe; blocks. */
record MessageSkips(
        QueueSource queues,
        SqlFilters filters,
        Offsets offsets,
        ClientsFeature clients,
        ProgressFeature progress,
        PopFeature pops) {
    SkipMessage.Skipped skip(SkipMessage request, String host) {
        GroupQueue queue = new GroupQueue(request.group(), request.topic(), request.queueId());
        GetGroupLag.Queue position = positionOf(queue);
        if (position.unconsumed() == 0) {
            throw refusal(queue, "has consumed all messages");
        }
        long named = request.offset() == SkipMessage.OLDEST ? position.first() : request.offset();
        MessageRecord record = isPopped(queue, named) ? popped(queue, named) : firstSubscribed(queue, position);
        long offset = record.queueOffset();
        if (request.offset() != SkipMessage.OLDEST && offset != request.offset()) {
            throw refusal(queue, "waits for offset " + offset + ", not for " + request.offset());
        }
        boolean isPopped = isPopped(queue, offset);
        if (request.offset() == SkipMessage.OLDEST && !isPopped) {
            requireDelivered(queue, position, offset);
        }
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
                isPopped ? 0 : Math.max(0, position.first() + position.inFlight() - offset - 1));
    }

    /**
     * A message that no consumer has received cannot be the cause, so the operator must name it. Of an offline group that has not
     * read the queue since the broker's start, that is unknown.
     */
    private void requireDelivered(GroupQueue queue, GetGroupLag.Queue position, long offset) {
        if (isAtExpiredMessage(queue, position)) {
            throw refusal(
                    queue,
                    "is at offset " + position.offset()
                            + ", whose message has expired; to move it to the oldest message, run"
                            + " 'pharos group reset' with --queue " + queue.queueId() + " --offset " + position.min());
        }
        boolean isKnown = clients.registry().group(queue.group()) != null
                || offsets.findPulled(queue.group(), queue.topic(), queue.queueId())
                        .isPresent();
        if ((isKnown && offset >= position.first() + position.inFlight()) || waitsForItsKey(queue, offset)) {
            throw refusal(
                    queue, "has not received its next message; to skip that all the same, add --offset " + offset);
        }
    }

    /** Whether a consumer has fetched past the start of the queue, and has not finished a message before that. */
    boolean isAtExpiredMessage(GroupQueue queue, GetGroupLag.Queue position) {
        return position.offset() >= 0
                && position.offset() < position.min()
                && position.inFlight() > 0
                && isPulled(queue.group(), queue.topic());
    }

    /** The offset of the group's oldest delivered message that it has not finished, unless its filters reject all of them. */
    OptionalLong oldestDelivered(GroupQueue queue, GetGroupLag.Queue position) {
        if (waitsForItsKey(queue, position.first())) {
            return OptionalLong.empty();
        }
        return isPopped(queue, position.first())
                ? OptionalLong.of(position.first())
                : filtersOf(queue).stream()
                        .flatMap(filter ->
                                read(queue, position.first(), position.first() + position.inFlight(), filter).stream())
                        .mapToLong(MessageRecord::queueOffset)
                        .min();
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
        return status != null && status.visibleAt() >= 0 && !isPulled(queue.group(), queue.topic());
    }

    private boolean waitsForItsKey(GroupQueue queue, long offset) {
        return pops.service().reports().isPassedOver(queue, offset) && !isPulled(queue.group(), queue.topic());
    }

    /** Whether an online member pulls a topic. */
    boolean isPulled(String group, String topic) {
        return pops.isPulled(group, topic);
    }

    private MessageRecord popped(GroupQueue queue, long offset) {
        return read(queue, offset, offset + 1, () -> TagFilter.ALL).orElseThrow(() -> unreadable(queue, offset));
    }

    /** A blocked consumer has not committed the messages that its filter left out, so its offset can be that of one of them. */
    private MessageRecord firstSubscribed(GroupQueue queue, GetGroupLag.Queue position) {
        return filtersOf(queue).stream()
                .flatMap(filter -> read(queue, position.first(), position.max(), filter).stream())
                .min(Comparator.comparingLong(MessageRecord::queueOffset))
                .orElseThrow(() -> refusal(queue, "has consumed all messages that it subscribes to"));
    }

    /** The different filters of the online members. Where they are unknown, every message counts. */
    private List<Supplier<TagFilter>> filtersOf(GroupQueue queue) {
        ConsumerGroup online = clients.registry().group(queue.group());
        Map<String, Supplier<TagFilter>> byExpression = new HashMap<>();
        for (Member member : online == null ? List.<Member>of() : online.members()) {
            Subscription subscription = member.subscriptions().get(queue.topic());
            if (subscription != null) {
                byExpression.put(
                        subscription.expression(),
                        () -> subscription.isByTags()
                                ? member.subscribed(queue.topic()).tags()
                                : filters.forRead(queue.topic(), topic -> subscription.expression()));
            } else if (!member.complete()) {
                return List.of(() -> TagFilter.ALL);
            }
        }
        return byExpression.isEmpty() ? List.of(() -> TagFilter.ALL) : List.copyOf(byExpression.values());
    }

    /** The first message from an offset to before another that a consumer with a filter receives. Each read needs a new filter. */
    private Optional<MessageRecord> read(GroupQueue queue, long from, long to, Supplier<TagFilter> filter) {
        for (long offset = from; offset < to; ) {
            QueueRead read =
                    new QueueRead(queue.topic(), queue.queueId(), offset, 1, 1, filter.get()).by(queue.group(), false);
            ReadResult found = join(queues.read(read, Runnable::run));
            try {
                long start = offset;
                Optional<MessageRecord> first = found.buffers().stream()
                        .flatMap(buffer -> Records.of(buffer).stream())
                        .filter(record -> record.queueOffset() >= start)
                        .findFirst();
                if (first.isPresent()) {
                    return first.filter(record -> record.queueOffset() < to).map(MessageRecord::copy);
                }
                if (found.next() <= offset) {
                    boolean isHeldBack = found.status() == Found.Status.OFFSET_OVERFLOW_ONE && offset < found.max();
                    throw isHeldBack ? heldBack(queue, offset) : unreadable(queue, offset);
                }
                offset = found.next();
            } finally {
                found.release();
            }
        }
        return Optional.empty();
    }

    private static ReadResult join(CompletableFuture<ReadResult> read) {
        try {
            return read.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RequestFailed refusal
                    ? refusal
                    : new RequestFailed(ResponseCode.SYSTEM_ERROR, "nothing skipped: " + failure.getCause());
        }
    }

    /** Skipping the first message behind a barrier would open it for all keys. */
    private static RequestFailed heldBack(GroupQueue queue, long offset) {
        return refusal(
                queue,
                "is held back at offset " + offset + " until earlier messages in another queue or lane are finished;"
                        + " try again, and if that lasts, 'pharos group describe' shows what it waits for");
    }

    private static RequestFailed unreadable(GroupQueue queue, long offset) {
        return refusal(
                queue,
                "waits for offset " + offset
                        + ", which cannot be read; run 'pharos group reset' with --queue and --offset");
    }

    private void movePast(GroupQueue queue, long offset, boolean isPopped) {
        if (isPopped || waitsForItsKey(queue, offset)) {
            RepairFeature.await(pops.service().finish(queue, offset, offset + 1));
        } else if (offsets.find(queue.group(), queue.topic(), queue.queueId()).orElse(0) <= offset) {
            offsets.reset(queue.group(), queue.topic(), queue.queueId(), offset + 1);
            progress.notices().reset(queue.group(), queue.topic(), Set.of(queue.queueId()), ResetNotices.BLOCKED_AFTER);
        }
    }

    private static RequestFailed refusal(GroupQueue queue, String reason) {
        return new RequestFailed(
                ResponseCode.INVALID_PARAMETER,
                "nothing skipped: in queue " + queue.queueId() + " of topic " + Quoted.bounded(queue.topic())
                        + ", group " + Quoted.bounded(queue.group()) + " " + reason);
    }
}
