package io.pharos.broker.trace.internal;

import io.pharos.broker.client.ConsumerGroup;
import io.pharos.broker.filter.internal.SqlFilters;
import io.pharos.broker.offset.Offsets;
import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.broker.pop.internal.PopStatus;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.extension.TraceEvent.Kind;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.time.Instant;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Derives a message's state for a consumer group from offsets, leases and subscriptions. Thread-safe. */
record GroupStates(Tracer.Sources sources) {
    /** A present state. */
    record State(Kind kind, String detail) {}

    /** The groups that have an offset in a topic, or subscribe to it now. */
    SortedSet<String> groupsOf(String topic) {
        SortedSet<String> groups = new TreeSet<>(sources.offsets().groupsOf(topic));
        sources.clients().groups().forEach((name, group) -> {
            if (group.subscriptions().containsKey(topic)) {
                groups.add(name);
            }
        });
        return groups;
    }

    /**
     * The state of a record in a queue.
     *
     * @param topic that the group subscribes to. The record may be in a retry topic
     */
    State of(String group, String topic, MessageRecord record) {
        ConsumerGroup online = sources.clients().group(group);
        if (online != null
                && online.members().stream()
                        .anyMatch(member -> member.membership().isBroadcasting())) {
            return new State(Kind.UNKNOWN, "broadcasting consumers keep their offsets themselves");
        }
        boolean isRetry = !record.topic().equals(topic);
        Subscription subscription =
                online == null ? null : online.subscriptions().get(topic);
        Boolean isWanted = isRetry ? Boolean.TRUE : subscription == null ? null : matches(subscription, record);
        State position = position(group, record, online != null);
        if (Boolean.FALSE.equals(isWanted) && subscription != null) {
            return new State(
                    Kind.FILTERED_OUT,
                    "it does not match the group's present filter " + Quoted.bounded(subscription.expression()));
        }
        return position.kind == Kind.CONSUMED && isWanted == null
                ? new State(Kind.PASSED, "consumed or filtered out; the broker does not know the group's filter now")
                : position;
    }

    private State position(String group, MessageRecord record, boolean isOnline) {
        String topic = record.topic();
        int queueId = record.queueId();
        long offset = record.queueOffset();
        Offsets offsets = sources.offsets();
        long committed = offsets.find(group, topic, queueId).orElse(-1);
        PopStatus popped = offsets.findReset(group, topic, queueId).isEmpty()
                        && sources.pops().poppedLast(group, topic)
                ? sources.pops().statusOf(new GroupQueue(group, topic, queueId), offset)
                : null;
        if (popped != null && popped.visibleAt() >= 0) {
            boolean isHeld = popped.visibleAt() > sources.clock().wallMillis();
            return new State(
                    isHeld ? Kind.HELD : Kind.PENDING,
                    "delivery " + popped.attempts() + (isHeld ? " is invisible until " : " was not acknowledged by ")
                            + Instant.ofEpochMilli(popped.visibleAt()));
        }
        if (popped == null ? offset < committed : popped.wasPassed()) {
            return new State(Kind.CONSUMED, "the group has moved past offset " + offset);
        }
        if (popped == null
                && isOnline
                && offset < offsets.findPulled(group, topic, queueId).orElse(0)) {
            return new State(Kind.HELD, "a consumer has pulled it, and has not committed its offset yet");
        }
        if (committed < 0) {
            return topic.startsWith(Names.RETRY)
                    ? new State(Kind.PENDING, "it is in " + topic)
                    : new State(Kind.UNKNOWN, "the group has no offset in its queue yet");
        }
        return new State(
                Kind.PENDING,
                "the group is at offset " + committed + " of " + topic
                        + (isOnline ? "" : ", and has no registered consumer"));
    }

    /** Null if the filter cannot be evaluated here. */
    private @Nullable Boolean matches(Subscription subscription, MessageRecord record) {
        if (subscription.isByTags()) {
            Set<String> tags = Subscription.toTags(subscription.topic(), subscription.expression(), 0)
                    .tags();
            return tags.isEmpty() || tags.contains(MessageSearch.property(record, MessageProperties.TAGS));
        }
        try {
            SqlFilters filters = sources.filters();
            return CompletableFuture.supplyAsync(
                            () -> filters.get(subscription.expression()).matches(record.properties()),
                            filters.executor())
                    .join();
        } catch (CompletionException | RejectedExecutionException invalidOrBusy) {
            return null;
        }
    }
}
