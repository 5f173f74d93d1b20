package io.pharos.admin;

import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.group.GroupKeys;
import io.pharos.admin.internal.group.GroupPauses;
import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.admin.internal.group.MessageSkip;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.group.TopicForgetting;
import io.pharos.admin.internal.message.DeadLetterDrop;
import io.pharos.admin.internal.message.LetterFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups of a cluster, with their offsets and lag. Thread-safe. Every method blocks, and throws {@link AdminFailure}
 * if it fails.
 */
public final class Groups {
    private final AdminSession session;
    private final GroupAdmin groups;

    Groups(AdminSession session) {
        this.session = session;
        groups = new GroupAdmin(session.client());
    }

    /** The sorted names of all groups, without system groups. */
    public List<String> list() {
        return session.run(() -> session.complete(groups.names(session.scope())).stream()
                .filter(group -> !ResourceNames.isSystemGroup(group))
                .toList());
    }

    /** A group's members, offsets and lag. It fails if a broker is down, and so never reports too low a lag. */
    public GroupDescription describe(String group) {
        return session.run(() -> {
            GroupAdmin.Group found = session.complete(groups.describe(session.scope(), group));
            Long lag = found.lag();
            return new GroupDescription(
                    group,
                    found.members().stream()
                            .map(member -> String.valueOf(member.clientId()))
                            .toList(),
                    lag == null ? OptionalLong.empty() : OptionalLong.of(lag),
                    found.queues().stream().map(Groups::offset).toList());
        });
    }

    /**
     * Creates a group on every broker. It succeeds if the group exists with these settings, and fails if it exists with others.
     *
     * @param maxRetries the retry limit for consumers that set none, 0 or more; a group that a consumer creates has 16
     * @param attributes such as {@code lite.bind.topic}
     */
    public void create(String group, int maxRetries, Map<String, String> attributes) {
        session.change(() -> groups.create(session.scope(), group, maxRetries, attributes));
    }

    /**
     * As {@link #create}, for a group whose gRPC consumers receive each queue in order, as those of a FIFO topic must. It fails
     * if the group exists without order.
     */
    public void createOrdered(String group, int maxRetries, Map<String, String> attributes) {
        session.change(() -> groups.create(session.scope(), group, new GroupChange(maxRetries, true, attributes)));
    }

    /**
     * Sets some attributes of an existing group, such as {@code key.max.inflight}, and removes others. The rest stay, and its
     * consumers may be running.
     */
    public void updateAttributes(String group, Map<String, String> set, Set<String> removed) {
        session.change(() -> groups.update(session.scope(), group, new GroupChange(null, null, set, removed)));
    }

    /** Sets the retry limit of an existing group, 0 or more. Its consumers may be running. */
    public void setMaxRetries(String group, int maxRetries) {
        session.change(() -> groups.update(session.scope(), group, maxRetries, Map.of()));
    }

    /**
     * Sets the retry delays of an existing group's consumers that set none. They may be running.
     *
     * @param delays a range that doubles, such as {@code 1s..10m}; a list, such as {@code 5s,30s,5m}; or {@code default}
     */
    public void setBackoff(String group, String delays) {
        session.change(() -> groups.update(
                session.scope(),
                group,
                new GroupChange(null, null, Map.of()).withBackoff(Objects.requireNonNull(delays))));
    }

    /** The ten keys whose unacknowledged messages are oldest. Empty for a group without {@code key.max.inflight}. */
    public List<BlockedKey> blockedKeys(String group) {
        return session.run(() -> {
            GroupAdmin.Group found = session.complete(groups.describe(session.scope(), group));
            return session.complete(GroupKeys.read(session.client(), session.scope(), found)).keys().stream()
                    .map(key -> new BlockedKey(
                            key.key(),
                            key.topic(),
                            key.broker(),
                            key.messageId(),
                            Duration.ofMillis(key.ageMillis()),
                            key.attempts(),
                            Optional.ofNullable(key.holder()),
                            key.waiting()))
                    .toList();
        });
    }

    /** Plans to make the oldest unacknowledged message of a key a dead letter, so that the key's later messages are delivered. */
    public Plan planSkipKey(String group, String topic, String key) {
        return Plan.of(
                session,
                () -> GroupKeys.planSkip(session.client(), session.scope(), new GroupTopic(group, topic), key));
    }

    /** Sets whether the gRPC consumers of an existing group receive each queue in order. They may be running. */
    public void setOrdered(String group, boolean ordered) {
        session.change(() -> groups.update(session.scope(), group, new GroupChange(null, ordered, Map.of())));
    }

    /** Whether the gRPC consumers of a group receive each queue in order, on every broker. */
    public boolean isOrdered(String group) {
        return session.run(
                () -> session.complete(groups.describe(session.scope(), group)).ordered());
    }

    /**
     * Stops delivering messages to a group. Its consumers keep running without errors, and finish what they have already
     * received. Apache RocketMQ cannot do it.
     */
    public void pause(String group) {
        session.change(() -> new GroupPauses(session.client()).set(session.scope(), group, true));
    }

    /** Delivers messages to a group again. It succeeds if the group is not paused. */
    public void resume(String group) {
        session.change(() -> new GroupPauses(session.client()).set(session.scope(), group, false));
    }

    /** Whether a group is paused on any broker. */
    public boolean isPaused(String group) {
        return session.run(
                () -> session.complete(groups.describe(session.scope(), group)).paused());
    }

    /** Selects a group's pending dead letters. It sends no request yet. */
    public DeadLetterSelection deadLetters(String group) {
        return new DeadLetterSelection(session, group, LetterFilter.ALL);
    }

    /**
     * Deletes a group with its offsets, retries, dead letters, quota and users' rights on exactly this name. The group
     * must have no online member, and every server must be running.
     */
    public void delete(String group) {
        String cluster = session.scope().cluster();
        AdminSession.requireSuccess(
                session.runChange(() -> NameCleanup.deleteGroup(session.client(), cluster, group)).stream());
    }

    /**
     * Moves a group to the first message of a topic that was stored at or after a time. {@link Instant#EPOCH} selects the
     * oldest retained message. Consumers may be online. Every server must be running, and the group must not be broadcasting.
     * A time in the future is refused.
     */
    public void resetOffsets(String group, String topic, Instant time) {
        reset(group, topic, time);
    }

    /** As {@link #resetOffsets}, to the end of each queue. The group never receives the messages that it skips. */
    public void skipToEnd(String group, String topic) {
        reset(group, topic, null);
    }

    /** Plans to move a group to an offset in one queue of a broker group. Consumers may be online. */
    public Plan planReset(String group, String topic, String broker, int queueId, long offset) {
        return planReset(group, topic, broker, null, new OffsetReset.OneQueue(queueId, offset));
    }

    /** Plans what {@link #resetOffsets} does, for one queue of a broker group. */
    public Plan planReset(String group, String topic, String broker, int queueId, Instant time) {
        return planReset(group, topic, broker, time, new OffsetReset.OneQueue(queueId, null));
    }

    private Plan planReset(
            String group, String topic, String broker, @Nullable Instant time, OffsetReset.OneQueue queue) {
        OffsetReset reset =
                session.run(() -> new OffsetReset(session.client(), only(broker), group, topic, time, queue));
        List<Plan.Effect> effects = reset.preview().stream()
                .map(move -> new Plan.Effect(
                        topic,
                        move.broker(),
                        move.queueId(),
                        move.to() + move.redelivered() - move.skipped(),
                        move.to(),
                        move.redelivered() + move.skipped(),
                        Optional.empty()))
                .toList();
        return new Plan(session, effects, reset::apply);
    }

    /**
     * Plans to move a group past its oldest unconsumed message in one queue, and to keep that message as a dead letter. The plan
     * fails if the group consumes the message first, or if the broker knows that no consumer has received it. Apache RocketMQ cannot do it.
     */
    public Plan planSkip(String group, String topic, String broker, int queueId) {
        return Plan.of(
                session,
                () -> new MessageSkip(session.client(), only(broker), new GroupTopic(group, topic), queueId, null));
    }

    /** As {@link #planSkip(String, String, String, int)} for the message at an offset, which no consumer need have received. */
    public Plan planSkip(String group, String topic, String broker, int queueId, long offset) {
        return Plan.of(
                session,
                () -> new MessageSkip(session.client(), only(broker), new GroupTopic(group, topic), queueId, offset));
    }

    /** Plans to drop a group's pending dead letters with these message ids. Apache RocketMQ cannot do it. */
    public Plan planDropDeadLetters(String group, Collection<String> messageIds) {
        return Plan.of(session, () -> new DeadLetterDrop(session.client(), group, messageIds));
    }

    /**
     * Plans to remove a group's offsets in a topic, so that the topic is no longer part of its lag. No consumer of the group may
     * read the topic. Apache RocketMQ cannot do it.
     */
    public Plan planForget(String group, String topic) {
        return Plan.of(
                session, () -> new TopicForgetting(session.client(), session.scope(), new GroupTopic(group, topic)));
    }

    /** A base group and then its lanes, given the name of any of them; empty if the group neither is nor has a lane. */
    public List<LaneDescription> lanes(String group) {
        return session.run(() ->
                session.complete(new LaneAdmin(session.client()).describe(session.scope(), group)).stream()
                        .map(row -> new LaneDescription(
                                row.group(),
                                row.rule(),
                                row.state().name().toLowerCase(Locale.ROOT),
                                row.lag(),
                                row.rate(),
                                row.delivered(),
                                row.failures(),
                                row.deadLetters()))
                        .toList());
    }

    /** Closes a lane until {@link #openLane}, and waits until its base group has the messages that it has not finished. */
    public void closeLane(String lane) {
        session.change(() -> new LaneAdmin(session.client()).setClosed(session.scope(), lane, true));
    }

    /** Lets a closed lane take messages again while it has a running consumer. */
    public void openLane(String lane) {
        session.change(() -> new LaneAdmin(session.client()).setClosed(session.scope(), lane, false));
    }

    private Scope only(String broker) {
        return new Scope(session.scope().cluster(), List.of(broker));
    }

    private void reset(String group, String topic, @Nullable Instant time) {
        session.change(() -> new OffsetReset(session.client(), session.scope(), group, topic, time).apply());
    }

    private static GroupDescription.Offset offset(GroupAdmin.QueueLag queue) {
        Long committed = queue.offset();
        return new GroupDescription.Offset(
                queue.topic(),
                queue.broker(),
                queue.queueId(),
                committed == null ? OptionalLong.empty() : OptionalLong.of(committed),
                queue.lag());
    }
}
