package io.pharos.broker.state.offset;

import io.pharos.base.Clock;
import io.pharos.broker.state.position.Break;
import io.pharos.broker.state.position.CommitResult;
import io.pharos.broker.state.position.EndLookups;
import io.pharos.broker.state.position.Generations;
import io.pharos.broker.state.position.Generations.Evidence;
import io.pharos.broker.state.position.Position;
import io.pharos.broker.state.position.PositionRules;
import io.pharos.broker.state.position.PositionRules.Claim;
import io.pharos.broker.state.position.Positions;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.QueueCaller.Client;
import io.pharos.broker.state.position.QueueEnds;
import io.pharos.broker.state.position.QueueHandoverRule;
import io.pharos.broker.state.position.Redirect;
import io.pharos.broker.state.position.StaleCommits;
import io.pharos.broker.state.position.Starts;
import io.pharos.broker.state.position.SubscriptionTime;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gathers the facts for each decision, and stores its result in the offset table. Thread-safe. */
final class GroupPositions implements Positions {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPositions.class);

    private final Generations generations;
    private final GroupStarts starts;

    private final EndLookups endLookups;
    private final StaleCommits staleCommits;
    private final Offsets offsets;
    private final ProgressTable table;
    private final OffsetQuota quota;
    private final QueueBounds bounds;
    private final QueueEnds ends;
    private final Clock clock;
    private final LogLimiter logLimiter;

    GroupPositions(Offsets offsets, ProgressTable table, OffsetQuota quota, QueueBounds bounds, Clock clock) {
        this.offsets = offsets;
        this.table = table;
        this.quota = quota;
        this.bounds = bounds;
        this.clock = clock;
        logLimiter = new LogLimiter(clock, "redirects", Duration.ofSeconds(10), 20);
        // Without a commit log, the only break is the start.
        ends = bounds instanceof QueueEnds inLog ? inLog : (topic, queueId, at) -> bounds.endAtStart(topic, queueId);
        generations = new Generations(ends, clock, offsets::logHistory);
        staleCommits = new StaleCommits(generations::received, clock);
        starts = new GroupStarts(offsets, table, quota, bounds, ends, clock);
        endLookups = new EndLookups(clock);
    }

    @Override
    public long firstLossSince(long millis) {
        return generations.history().firstLossSince(millis);
    }

    @Override
    public String generation(String topic) {
        return generations.history().generation(topic);
    }

    @Override
    public boolean canCheck(@Nullable String generation) {
        return offsets.isMaster() || (generation != null && hasGeneration(generation));
    }

    @Override
    public boolean mayBlock(QueueCaller caller, long offset) {
        return Generations.mayBlock(evidenceForPull(identified(caller), offset), offset)
                || (caller.kind() == QueueCaller.Kind.BROADCAST && endLookups.startsAtEnd(caller, offset));
    }

    @Override
    public boolean isDoubted(QueueCaller sender, long offset) {
        QueueCaller caller = identified(sender);
        return offset > validToForPull(caller, evidenceForPull(caller, offset), offset);
    }

    private long validToForPull(QueueCaller caller, Evidence evidence, long offset) {
        return evidence.isCurrent() ? Long.MAX_VALUE : generations.validTo(caller, evidence, offset);
    }

    /** An application whose group has no offset keeps its own. They outlive its client id, so the group identifies it. */
    private QueueCaller identified(QueueCaller caller) {
        return hasOwnOffsets(caller) ? caller.withClientId("") : caller;
    }

    private boolean hasOwnOffsets(QueueCaller caller) {
        return caller.client() == Client.APPLICATION
                && caller.kind() == QueueCaller.Kind.POLL
                && offsets.find(caller.group(), caller.topic(), caller.queueId())
                        .isEmpty();
    }

    private Evidence evidenceForPull(QueueCaller caller, long offset) {
        // The queues of a slave may still be shorter than those that the caller has read.
        boolean isAfterEnd = offsets.isMaster() && offset > bounds.maxOffset(caller.topic(), caller.queueId());
        return isAfterEnd ? generations.evidenceAfterEnd(caller, offset) : generations.evidence(caller, offset);
    }

    @Override
    public @Nullable Redirect pull(
            QueueCaller sender,
            long offset,
            boolean isContinuation,
            PositionRules.Buffer buffer,
            SubscriptionTime subscribed) {
        QueueCaller caller = identified(sender);
        // Read first, so that a break in between leaves the caller in doubt.
        String generation = generation(caller.topic());
        Evidence evidence = evidenceForPull(caller, offset);
        long validTo = validToForPull(caller, evidence, offset);
        long owedFrom = endLookups.startsAtEnd(caller, offset) ? owedFrom(caller, offset, subscribed) : offset;
        Claim claim = new Claim(caller.kind(), caller.client(), offset, validTo, isContinuation, buffer, owedFrom);
        Redirect redirect = pull(new GroupTopic(caller.group(), caller.topic()), caller.queueId(), claim);
        if (redirect != null) {
            // The response may be lost with the connection, so a member that relies on its group is checked again.
            generations.redirected(
                    hasOwnOffsets(caller) ? caller : caller.withClientId(null), generation, offset, redirect);
            if (redirect.crossesBreak()) {
                staleCommits.movedFrom(caller, offset);
            }
            return redirect;
        }
        endLookups.served(caller);
        generations.takeRedirect(caller).ifPresent(target -> reportIfIgnored(caller, offset, target));
        // The doubt about its commits ends with the connection, so its next connection must be checked again.
        boolean isUnsettled = caller.kind() == QueueCaller.Kind.LITE_PULL && staleCommits.hasOldOffsets(caller);
        generations.served(
                isUnsettled ? caller.withClientId(null) : caller, generation, Math.max(offset, evidence.received()));
        return null;
    }

    /** Where a consumer belongs that has found no offset, and so starts at the end. */
    private long owedFrom(QueueCaller caller, long end, SubscriptionTime subscribed) {
        if (caller.kind() == QueueCaller.Kind.BROADCAST) {
            long earliest = clock.wallMillis() - EndLookups.QUEUE_DISCOVERY.toMillis();
            boolean isNewQueue = ends.firstSince(caller.topic(), caller.queueId(), earliest)
                    <= bounds.minOffset(caller.topic(), caller.queueId());
            long since = Math.max(subscribed.millis(isNewQueue), earliest);
            return since == Long.MAX_VALUE ? end : ends.firstSince(caller.topic(), caller.queueId(), since);
        }
        long start = endLookups.startOf(caller);
        // A push consumer never seeks, so its query has failed if its group has an offset.
        long owed = start != Position.NO_OFFSET || caller.kind() == QueueCaller.Kind.PUSH
                ? offsets.find(caller.group(), caller.topic(), caller.queueId()).orElse(start)
                : Position.NO_OFFSET;
        return owed == Position.NO_OFFSET ? end : owed;
    }

    private void reportIfIgnored(QueueCaller caller, long offset, long target) {
        if (offset != target && logLimiter.allows()) {
            LOG.warn(
                    "consumer ignored a redirect and is served at its own offset group=[{}] topic=[{}] queue=[{}] offset=[{}] redirect=[{}] peer=[{}]",
                    Quoted.bounded(caller.group()),
                    Quoted.bounded(caller.topic()),
                    caller.queueId(),
                    offset,
                    target,
                    Quoted.bounded(caller.connection().peer()));
        }
    }

    private @Nullable Redirect pull(GroupTopic key, int queueId, Claim claim) {
        TopicProgress progress = table.find(key);
        long end = bounds.maxOffset(key.topic(), queueId);
        if (progress == null) {
            return PositionRules.pull(Position.NONE, claim, end).result().orElse(null);
        }
        Position before = progress.get(queueId);
        Redirect redirect = progress.decide(queueId, now -> PositionRules.pull(now, claim, end))
                .orElse(null);
        if (before.isResetPending() && !progress.get(queueId).isResetPending()) {
            // Pops can no longer learn of the reset from the position.
            offsets.pops().restartAt(key.group(), key.topic(), queueId, before.offset());
            offsets.changed(key);
        }
        return redirect;
    }

    @Override
    public QueueHandoverRule handover() {
        return offsets.pops().handover();
    }

    @Override
    public Starts starts() {
        return starts;
    }

    @Override
    public EndLookups endLookups() {
        return endLookups;
    }

    @Override
    public CommitResult commit(QueueCaller caller, long offset, boolean isContinuation, boolean isPeriodic) {
        if (caller.kind() != QueueCaller.Kind.TOOL) {
            // A consumer that is assigned its queues subscribes to nothing.
            starts.subscribed(caller.group(), caller.topic(), false);
        }
        CommitResult refusal =
                bounds.exists(caller.topic(), caller.queueId()) ? handover().refuse(caller, offset) : null;
        if (refusal != null) {
            return refusal;
        }
        long validTo =
                isPeriodic && staleCommits.isStale(caller, offset) ? offset - 1 : validToForCommit(caller, offset);
        Claim claim = new Claim(caller.kind(), caller.client(), offset, validTo, isContinuation);
        CommitResult result = commit(new GroupTopic(caller.group(), caller.topic()), caller.queueId(), claim);
        if ((result == CommitResult.STORED || result == CommitResult.UNCHANGED)
                && !handover().finishBefore(caller, offset)) {
            offsets.movePops(caller.group(), caller.topic(), caller.queueId(), offset);
        }
        return result;
    }

    private long validToForCommit(QueueCaller caller, long offset) {
        long validTo = generations.validTo(caller, generations.evidence(caller, offset), offset);
        if (offset > validTo) {
            staleCommits.rejected(caller, offset);
        }
        return validTo;
    }

    /** Counts the offsets that an operator is about to set, or throws if they exceed the group's share. */
    void reserve(String group, Map<GroupTopic, SortedMap<Integer, Long>> targets) {
        long more = 0;
        long newTopics = 0;
        for (Map.Entry<GroupTopic, SortedMap<Integer, Long>> topic : targets.entrySet()) {
            TopicProgress known = table.find(topic.getKey());
            more += topic.getValue().keySet().stream()
                    .filter(queueId -> known == null || !known.contains(queueId))
                    .count();
            newTopics += known == null ? 1 : 0;
        }
        if (!quota.tryAddAll(group, more, newTopics)) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    more + " new offsets of group[" + Quoted.bounded(group) + "] refused: this broker stores "
                            + quota.usage(group) + "; delete unused groups and topics, or give it more PHAROS_HEAP");
        }
    }

    CommitResult commit(GroupTopic key, int queueId, Claim claim) {
        long end = key.checkedEnd("offset", bounds, queueId, claim.offset());
        if (!quota.tryAdd(key.group(), table.find(key), queueId)) {
            throw key.refusal(
                    ResponseCode.SYSTEM_ERROR,
                    "offset " + claim.offset(),
                    queueId,
                    "this broker stores " + quota.usage(key.group())
                            + "; delete unused groups and topics, or give it more PHAROS_HEAP");
        }
        CommitResult result = table.getOrCreate(key).decide(queueId, now -> PositionRules.commit(now, claim, end));
        if (result == CommitResult.STORED) {
            offsets.changed(key);
        }
        return result;
    }

    @Override
    public void delivered(long connectionId, String group, String topic, int queueId, long next) {
        generations.delivered(connectionId, group, topic, queueId, next);
    }

    @Override
    public void lookedUp(
            Connection connection, String group, String topic, int queueId, String generation, long offset) {
        generations.lookedUp(connection, group, topic, queueId, generation, offset);
    }

    /** Starts a new generation of all queues at a log offset. */
    Break addBreak(Break.Cause cause, long logOffset) {
        return addBreak(Break.newGeneration(), cause, logOffset);
    }

    Break addBreak(String generation, Break.Cause cause, long logOffset) {
        Break event = newBreak(generation, cause, logOffset);
        generations.history().add(event, null);
        return event;
    }

    /** A break that takes effect only when its line is applied. */
    Break newBreak(String generation, Break.Cause cause, long logOffset) {
        return new Break(generation, cause, logOffset, clock.wallMillis());
    }

    boolean hasGeneration(String generation) {
        return generations.history().contains(generation);
    }

    /** Moves all offsets back to earlier ones. A queue that had none is read from its start. */
    void rewindTo(ConsumerOffsets earlier) {
        table.forEach((key, progress) -> progress.offsets().forEach((queueId, offset) -> {
            Map<Integer, Long> queues = earlier.offsets().get(key.key());
            long target = queues == null ? 0 : queues.getOrDefault(queueId, 0L);
            if (offset > target) {
                progress.update(queueId, now -> now.withOffset(target));
                offsets.changed(key);
            }
        }));
    }

    void topicDeleted(String topic, long logOffset) {
        forgetStarts(key -> key.topic().equals(topic));
        // Only a master is sure to apply a deletion before the queues go.
        int queues = offsets.isMaster() ? ends.queueIdLimit(topic) : -1;
        generations.deleted(topic, logOffset, queues, queueId -> endOrUnknown(topic, queueId));
    }

    private long endOrUnknown(String topic, int queueId) {
        try {
            return bounds.maxOffset(topic, queueId);
        } catch (UncheckedIOException unreadable) {
            return Long.MAX_VALUE;
        }
    }

    /** Moves the offsets of lost messages back to their queue's end at a log offset, and returns the changed entries. */
    List<GroupTopic> rewindLost(long logOffset) {
        starts.table.rewind(logOffset);
        List<GroupTopic> moved = new ArrayList<>();
        table.forEach((key, progress) -> progress.offsets().forEach((queueId, offset) -> {
            if (offset > ends.reached(key.topic(), queueId) && rewindIfLost(key, progress, queueId, logOffset)) {
                moved.add(key);
            }
        }));
        return moved;
    }

    private boolean rewindIfLost(GroupTopic key, TopicProgress progress, int queueId, long logOffset) {
        long end;
        try {
            end = bounds.exists(key.topic(), queueId)
                    ? ends.endBefore(key.topic(), queueId, logOffset)
                    : Long.MAX_VALUE;
        } catch (UncheckedIOException unreadable) {
            LOG.error(
                    "consumer offset not checked topic=[{}] queue=[{}]",
                    Quoted.bounded(key.topic()),
                    queueId,
                    unreadable);
            return false;
        }
        long before = progress.update(queueId, now -> now.withOffset(Math.min(now.offset(), end)))
                .offset();
        if (before > end) {
            LOG.warn(
                    "consumer offset moved back because messages were lost group=[{}] topic=[{}]"
                            + " queue=[{}] offset=[{}] end=[{}]",
                    Quoted.bounded(key.group()),
                    Quoted.bounded(key.topic()),
                    queueId,
                    before,
                    end);
        }
        return before > end;
    }

    void forgetStarts(Predicate<GroupTopic> condition) {
        starts.table.removeIf(condition);
        quota.countStarts(starts.table.size());
    }

    /** The history and the starts, as lines of text. */
    List<String> lines() {
        return Stream.concat(generations.lines().stream(), starts.table.lines().stream())
                .toList();
    }

    void apply(List<String> lines) {
        generations.apply(lines);
        starts.table.apply(lines);
        quota.countStarts(starts.table.size());
    }

    void replace(List<String> lines) {
        generations.replace(lines);
        starts.table.replace(lines);
        quota.countStarts(starts.table.size());
    }

    synchronized void maintain() {
        generations.history().renewDeletions(topic -> bounds.exists(topic, 0), clock.wallMillis());
        staleCommits.expire();
        generations.expire();
    }
}
