package io.pharos.broker.admin.trace;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.client.session.ReadPositions;
import io.pharos.broker.consume.expiry.ExpiryTraces;
import io.pharos.broker.consume.lane.LaneTraces;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopStatus;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.extension.TraceEvent.Kind;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.store.QueueName;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Derives a message's state for a consumer group from offsets, leases and subscriptions. Thread-safe.
 *
 * <p>A push consumer's filter is known while the member that pulled the message is still connected with it. For other
 * consumers, a member's subscription must be older than the message, and a message that a seek has skipped also counts
 * as consumed.
 */
record GroupStates(Tracer.Sources sources) {
    private static final String UNCLEAR_FILTER = "its members' filters differ or cannot be evaluated";

    /** Whose filters a message matches. */
    private enum Match {
        ALL,
        NONE,
        UNCLEAR;

        static Match of(boolean matches) {
            return matches ? ALL : NONE;
        }
    }

    /**
     * A present state.
     *
     * @param waitsFor the id of a message that must be finished first
     */
    record State(Kind kind, String detail, @Nullable String waitsFor) {
        State(Kind kind, String detail) {
            this(kind, detail, null);
        }

        State plus(String remark) {
            return new State(kind, detail + "; " + remark, waitsFor);
        }
    }

    /** The groups that have an offset in a topic, subscribe to it now, or are bound to its lite topics. */
    SortedSet<String> groupsOf(String topic) {
        SortedSet<String> groups = new TreeSet<>(sources.offsets().groupsOf(topic));
        groups.addAll(sources.lite().groupsOf(topic));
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
        LaneTraces.Explanation lane =
                record.topic().equals(topic) ? sources.lanes().explain(group, record) : null;
        if (lane != null && !lane.isOwn()) {
            return new State(Kind.FILTERED_OUT, lane.reason());
        }
        State own = ofOwner(group, topic, record);
        return lane == null ? own : own.plus(lane.reason());
    }

    private State ofOwner(String group, String topic, MessageRecord record) {
        State state = byPosition(group, topic, record);
        ExpiryTraces.Outcome expired = sources.expiry().explain(group, record, state.kind);
        if (expired != null) {
            return new State(expired.kind(), expired.detail());
        }
        return state.kind == Kind.PENDING && sources.paused().contains(group)
                ? state.plus("the group is paused")
                : state;
    }

    private State byPosition(String group, String topic, MessageRecord record) {
        if (sources.lite().groupsOf(topic).contains(group)) {
            return inLiteTopic(group, record);
        }
        ConsumerGroup online = sources.clients().group(group);
        Collection<Member> members = online == null ? List.of() : online.members();
        if (members.stream().anyMatch(member -> member.membership().isBroadcasting())) {
            return new State(Kind.UNKNOWN, "broadcasting consumers keep their offsets themselves");
        }
        State position = position(group, record, online != null);
        if (!record.topic().equals(topic)) {
            // No filter applies to a retry.
            return withObstacle(group, topic, record, position);
        }
        List<Member> subscribers = members.stream()
                .filter(member -> member.subscriptions().containsKey(topic))
                .toList();
        return position.kind == Kind.CONSUMED
                ? passed(group, record, subscribers, position)
                : withObstacle(group, topic, record, notPassed(group, record, subscribers, position));
    }

    private State withObstacle(String group, String topic, MessageRecord record, State state) {
        PopStatus popped = popStatus(group, record);
        if (state.kind == Kind.CONSUMED
                || state.kind == Kind.FILTERED_OUT
                || (popped != null && popped.visibleAt() >= 0)) {
            return state;
        }
        return new Obstacles(sources)
                .of(group, topic, record)
                .map(obstacle -> state.kind == Kind.HELD
                        ? new State(Kind.HELD, state.detail + "; " + obstacle.text(), obstacle.messageId())
                        : new State(Kind.PENDING, obstacle.text(), obstacle.messageId()))
                .orElse(state);
    }

    State ofDeadLetter(MessageRecord letter) {
        boolean isGone = sources.dropped().contains(letter)
                || new MessageLookup(sources.storage().store()).isExpired(letter);
        return new State(
                Kind.DEAD,
                isGone ? "its dead letter was dropped or has expired" : "'pharos dlq resend' delivers it again");
    }

    /** An offset alone does not say who has read a message, or whether a reset or the group's start has skipped it. */
    private State passed(String group, MessageRecord record, List<Member> subscribers, State position) {
        List<Member> readers = readers(group, record, subscribers);
        if (readers.isEmpty()) {
            Match present = match(subscribers, record);
            return new State(
                    Kind.PASSED,
                    "consumed, filtered out or skipped; no present consumer is known to have read it"
                            + (present == Match.ALL ? ", and it matches the present filter" : "")
                            + (present == Match.NONE ? ", and it does not match the present filter" : ""));
        }
        return switch (match(readers, record)) {
            case ALL -> position;
            case NONE -> filteredOut(readers, record);
            case UNCLEAR -> new State(Kind.UNKNOWN, position.detail + ", but " + UNCLEAR_FILTER);
        };
    }

    private State notPassed(String group, MessageRecord record, List<Member> subscribers, State position) {
        PopStatus popped = popStatus(group, record);
        if (popped != null && popped.visibleAt() >= 0) {
            return position;
        }
        List<Member> readers = position.kind == Kind.HELD ? readers(group, record, subscribers) : List.of();
        List<Member> deciding = readers.isEmpty() ? subscribers : readers;
        Match match = match(deciding, record);
        if (match == Match.NONE) {
            return filteredOut(deciding, record);
        }
        return position.kind == Kind.HELD && match == Match.UNCLEAR
                ? new State(Kind.UNKNOWN, "a pull has passed it, but " + UNCLEAR_FILTER)
                : position;
    }

    /**
     * The members of which one has read over a record with its present filter; empty if that is not known. The pulls of push
     * consumers are known. Otherwise, all members count if one of them has subscribed before the record was stored.
     */
    private List<Member> readers(String group, MessageRecord record, List<Member> subscribers) {
        QueueName queue = new QueueName(record.topic(), record.queueId());
        ReadPositions positions = sources.clients().positions();
        boolean isPulled = popStatus(group, record) == null
                || subscribers.stream()
                        .anyMatch(member -> positions.isReading(
                                group, queue, member.connection().id()));
        if (isPulled
                && subscribers.stream().allMatch(member -> member.membership().isPushed())) {
            return subscribers.stream()
                    .filter(member -> positions.hasPulled(
                            group, queue, member.connection().id(), record.queueOffset()))
                    .toList();
        }
        return subscribers.stream().anyMatch(member -> member.subscribedMillis() <= record.storeMillis())
                ? subscribers
                : List.of();
    }

    private static State filteredOut(List<Member> members, MessageRecord record) {
        String expression = requireNonNull(members.get(0).subscriptions().get(record.topic()))
                .expression();
        return new State(Kind.FILTERED_OUT, "it does not match the filter " + Quoted.bounded(expression));
    }

    private Match match(List<Member> members, MessageRecord record) {
        Map<String, Subscription> filters = new HashMap<>();
        for (Member member : members) {
            Subscription subscription = requireNonNull(member.subscriptions().get(record.topic()));
            filters.put(subscription.expressionType() + " " + subscription.expression(), subscription);
        }
        List<Match> results = filters.values().stream()
                .map(subscription -> match(subscription, record))
                .distinct()
                .toList();
        return results.size() == 1 ? results.get(0) : Match.UNCLEAR;
    }

    private State inLiteTopic(String group, MessageRecord record) {
        PopStatus status;
        try {
            status = sources.lite().statusOf(group, record);
        } catch (IOException unreadable) {
            return new State(Kind.UNKNOWN, "the index of its lite topic cannot be read");
        }
        if (status == null) {
            return new State(Kind.UNKNOWN, "it is in no lite topic; it has no name, or its name has expired");
        }
        if (status.visibleAt() >= 0) {
            return leased(status);
        }
        return status.wasPassed()
                ? new State(Kind.PASSED, "acknowledged, unless a subscription or a reset has moved the group past it")
                : new State(Kind.PENDING, "the group has not reached it in its lite topic");
    }

    private State leased(PopStatus status) {
        if (status.visibleAt() == 0) {
            return new State(Kind.PENDING, "it waits for its next delivery");
        }
        boolean isHeld = status.visibleAt() > sources.clock().wallMillis();
        return new State(
                isHeld ? Kind.HELD : Kind.PENDING,
                "delivery " + status.attempts() + (isHeld ? " is invisible until " : " was not acknowledged by ")
                        + Instant.ofEpochMilli(status.visibleAt()));
    }

    /** Null unless the group pops from the record's queue. */
    private @Nullable PopStatus popStatus(String group, MessageRecord record) {
        return sources.pops().poppedLast(group, record.topic())
                ? sources.pops().statusOf(new GroupQueue(group, record.topic(), record.queueId()), record.queueOffset())
                : null;
    }

    private State position(String group, MessageRecord record, boolean isOnline) {
        String topic = record.topic();
        int queueId = record.queueId();
        long offset = record.queueOffset();
        Offsets offsets = sources.offsets();
        long committed = offsets.find(group, topic, queueId).orElse(-1);
        PopStatus popped = popStatus(group, record);
        if (popped != null && popped.visibleAt() >= 0) {
            return leased(popped);
        }
        if (popped == null ? offset < committed : popped.wasPassed()) {
            return new State(Kind.CONSUMED, "the group has moved past offset " + offset);
        }
        if (popped == null
                && isOnline
                && offset < offsets.findPulled(group, topic, queueId).orElse(0)) {
            return new State(Kind.HELD, "a consumer has pulled it, and has not committed its offset yet");
        }
        if (sources.lag().hasLeft(group, topic)) {
            return new State(
                    Kind.UNKNOWN, "the group has left " + topic + " before it: no online member subscribes to it");
        }
        if (committed < 0) {
            return topic.startsWith(Names.RETRY)
                    ? new State(Kind.PENDING, "it is in " + topic)
                    : new State(Kind.UNKNOWN, "the group has no offset in its queue yet");
        }
        boolean hasConsumer = isOnline
                || sources.popConsumers().hasOpen(group)
                || sources.pops().hasPops(group, topic);
        return new State(
                Kind.PENDING,
                "the group is at offset " + committed + " of " + topic
                        + (hasConsumer ? "" : ", and has no registered consumer"));
    }

    private Match match(Subscription subscription, MessageRecord record) {
        if (subscription.isByTags()) {
            Set<String> tags = Subscription.toTags(subscription.topic(), subscription.expression(), 0)
                    .tags();
            return Match.of(tags.isEmpty() || tags.contains(MessageSearch.property(record, MessageProperties.TAGS)));
        }
        try {
            SqlFilters filters = sources.filters();
            return CompletableFuture.supplyAsync(
                            () -> Match.of(
                                    filters.get(subscription.expression()).matches(record.properties())),
                            filters.executor())
                    .join();
        } catch (CompletionException | RejectedExecutionException invalidOrBusy) {
            return Match.UNCLEAR;
        }
    }
}
