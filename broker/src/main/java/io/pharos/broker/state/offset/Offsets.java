package io.pharos.broker.state.offset;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.state.position.Position;
import io.pharos.broker.state.position.PositionRules.Claim;
import io.pharos.broker.state.position.Positions;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer offsets of all groups.
 *
 * <p>An offset is that of the next message to consume. A commit survives a process crash after {@link #note}, and a
 * power loss after the next {@link #persist}. If a commit is lost, its messages are redelivered. Resets, copies and
 * deletions are on disk when their methods return. A group has no offset only where it never committed one, because the
 * table does not open if its files are unreadable. Changes are commit log records and the file is a snapshot.
 *
 * <p>Thread-safe. Commits block on disk I/O only for a queue that has not been used since startup. Writes
 * are serialized.
 */
public final class Offsets {
    private static final Logger LOG = LoggerFactory.getLogger(Offsets.class);

    private final OffsetFile file;
    private final QueueBounds bounds;
    private final OffsetQuota quota;
    private final ProgressTable table;
    private final GroupPositions positions;

    /** Held while the file is written, and during changes that must be on disk before they become visible. */
    private final Object writeLock = new Object();

    /** Whether memory may be ahead of the file. Set after a change; cleared before the table is collected for a write. */
    private volatile boolean changed;

    /** The entries that the log lacks. A key is added after the change, and removed before the entry is collected. */
    private final Set<GroupTopic> unlogged = ConcurrentHashMap.newKeySet();

    private final OffsetState log;

    private final ExtensionPoint<PopProgress> pop = new ExtensionPoint<>(PopProgress.class);

    private Offsets(OffsetFile file, QueueBounds bounds, OffsetQuota quota, Clock clock, StateLog state) {
        this.file = file;
        this.bounds = bounds;
        this.quota = quota;
        table = new ProgressTable(quota);
        positions = new GroupPositions(this, table, quota, bounds, clock);
        log = new OffsetState(this, table, positions, state);
    }

    /**
     * Loads the table. A file that Apache RocketMQ wrote is accepted.
     *
     * @param file {@code consumerOffset.json}; its directory is created at the first write
     * @param bounds the queues; an offset after its queue's end is moved back to that end
     * @param clock stamps the data version
     * @param maxOffsets the maximum number of offsets, for at most a fifth as many pairs of group and topic; files that
     *     exceed it are still loaded in full
     * @throws IOException if files exist but are unreadable or all corrupt; the message names the file and the remedy
     */
    public static Offsets open(
            Path file,
            FileOps files,
            QueueBounds bounds,
            Clock clock,
            long maxOffsets,
            MemoryAccount memory,
            StateLog log)
            throws IOException {
        Offsets offsets = new Offsets(
                new OffsetFile(file, files, clock), bounds, new OffsetQuota(maxOffsets, memory), clock, log);
        offsets.load();
        return offsets;
    }

    private void load() throws IOException {
        apply(file.load());
        int journalEntries = file.loadChanges(changes -> {
            apply(changes);
            changed = true;
        });
        table.count();
        LOG.info(
                "offsets loaded file=[{}] groupsInTopics=[{}] journalEntries=[{}]",
                file.path(),
                table.size(),
                journalEntries);
    }

    /** The table as replicated state. */
    public ReplicatedOffsets replicated() {
        return log;
    }

    /** The rules for consumers' pulls and commits. */
    public Positions positions() {
        return positions;
    }

    boolean isMaster() {
        return log.isMaster();
    }

    void logHistory(String line) {
        log.logHistory(line);
    }

    String fileStamp() {
        return file.stamp();
    }

    PopProgress pops() {
        return pop.orElse(PopProgress.NONE);
    }

    /** Marks the table as changed by a log record. */
    void applied() {
        changed = true;
    }

    private void apply(ConsumerOffsets loaded) {
        apply(loaded.offsets(), TopicProgress::replace);
        apply(loaded.resets(), TopicProgress::reset);
    }

    private void apply(SortedMap<String, SortedMap<Integer, Long>> loaded, Update update) {
        for (Map.Entry<String, SortedMap<Integer, Long>> entry : loaded.entrySet()) {
            GroupTopic key = GroupTopic.of(entry.getKey());
            SortedMap<Integer, Long> valid = new TreeMap<>(entry.getValue());
            valid.entrySet().removeIf(queue -> queue.getKey() < 0 || queue.getValue() < 0);
            if (key == null || valid.size() < entry.getValue().size()) {
                LOG.warn("invalid offsets skipped name=[{}]", Quoted.bounded(entry.getKey()));
            }
            if (key != null && !valid.isEmpty()) {
                update.apply(table.getOrCreate(key), valid);
            }
        }
    }

    private interface Update {
        void apply(TopicProgress progress, SortedMap<Integer, Long> queues);
    }

    private Position position(String group, String topic, int queueId) {
        return table.position(new GroupTopic(group, topic), queueId);
    }

    private static OptionalLong optional(long offset) {
        return offset == Position.NO_OFFSET ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    /**
     * Returns a group's offset in a queue; empty if it has none. The target of a pending reset counts as its offset.
     */
    public OptionalLong find(String group, String topic, int queueId) {
        return optional(position(group, topic, queueId).offset());
    }

    /** All offsets of a group in a topic, by queue; a copy. */
    public SortedMap<Integer, Long> of(String group, String topic) {
        TopicProgress progress = table.find(new GroupTopic(group, topic));
        return progress == null ? new TreeMap<>() : progress.offsets();
    }

    /**
     * Advances a group's offset in a queue. An offset before the oldest message is accepted: those messages were
     * deleted before they were consumed. An offset below the stored one changes nothing, unless the stored one is after
     * the end of the queue because messages were lost.
     *
     * @throws RequestFailed with code 29 for a queue that the topic does not have or an impossible offset; with code 1
     *     for the first offset in a queue when the table is full
     */
    public Commit commit(String group, String topic, int queueId, long offset) {
        return commit(group, topic, queueId, offset, false);
    }

    /**
     * Stores a group's offset in a queue.
     *
     * @param mayRewind whether it replaces a higher offset
     * @throws RequestFailed as {@link #commit(String, String, int, long)}
     */
    public Commit commit(String group, String topic, int queueId, long offset, boolean mayRewind) {
        Claim claim = new Claim(QueueCaller.Kind.POLL, QueueCaller.Client.LIBRARY, offset, Long.MAX_VALUE, !mayRewind);
        return switch (positions.commit(new GroupTopic(group, topic), queueId, claim)) {
            case STORED -> Commit.TAKEN;
            case UNCHANGED -> Commit.SAME;
            case OVERTAKEN -> Commit.LOWER;
            case OUTDATED -> Commit.RESET_PENDING;
        };
    }

    /**
     * Records that a consumer has started at the target of a reset. Late commits for messages that other members
     * consumed earlier are rejected until those messages have been redelivered. That state is in memory only.
     */
    public void followReset(String group, String topic, int queueId) {
        GroupTopic key = new GroupTopic(group, topic);
        TopicProgress progress = table.find(key);
        if (progress != null && progress.get(queueId).isResetPending()) {
            long end = bounds.maxOffset(topic, queueId);
            progress.update(queueId, position -> position.followReset(end));
            changed(key);
        }
    }

    /** Records the range delivered to a group from a queue, in memory only and only if the quota allows it. */
    public void pulled(String group, String topic, int queueId, long offset, long nextOffset) {
        GroupTopic key = new GroupTopic(group, topic);
        if (quota.tryAdd(group, table.find(key), queueId)) {
            table.getOrCreate(key).update(queueId, position -> position.delivered(offset, nextOffset));
        }
    }

    /** Keeps the progress of pop consumers in step with resets, copies and deletions. */
    public ExtensionPoint<PopProgress> popProgress() {
        return pop;
    }

    /** Lets pops continue at an offset that a client has committed. */
    public void movePops(String group, String topic, int queueId, long offset) {
        pops().offsetCommitted(group, topic, queueId, offset);
    }

    /** How many messages at or after its offset a group has acknowledged by pop. */
    public long finishedAfter(String group, String topic, int queueId, long offset) {
        return pops().finishedAfter(group, topic, queueId, offset);
    }

    /** The next offset to deliver to a group from a queue; empty if it has received nothing since startup or a reset. */
    public OptionalLong findPulled(String group, String topic, int queueId) {
        return optional(position(group, topic, queueId).pulled());
    }

    /** Resets a group's offset in one queue. Fails as {@link #reset(String, String, Map)} does. */
    public void reset(String group, String topic, int queueId, long offset) {
        reset(group, topic, Map.of(queueId, offset));
    }

    /**
     * Resets a group's offsets in queues of a topic atomically. In each queue, the reset stays pending until a consumer
     * follows it, even across restarts. Commits are rejected until then.
     *
     * @param targets offsets by queue
     * @throws RequestFailed with code 29 as {@link #commit}, or 1 if it could not be stored; nothing is reset then
     */
    public void reset(String group, String topic, Map<Integer, Long> targets) {
        GroupTopic key = new GroupTopic(group, topic);
        targets.forEach((queueId, offset) -> key.checkedEnd("reset to", bounds, queueId, offset));
        store("reset of " + key.describe(), Map.of(key, new TreeMap<>(targets)), TopicProgress::reset);
        pops().offsetsReset(group, topic);
    }

    /** Call it before a reset that may add offsets. Throws code 1 if they exceed the group's share. */
    void reserve(String group, String topic, SortedMap<Integer, Long> targets) {
        positions.reserve(group, Map.of(new GroupTopic(group, topic).checked(), targets));
    }

    /** Returns the target of a pending reset; empty if there is none. */
    public OptionalLong findReset(String group, String topic, int queueId) {
        Position position = position(group, topic, queueId);
        return position.isResetPending() ? OptionalLong.of(position.offset()) : OptionalLong.empty();
    }

    /**
     * Replaces a group's offsets in the given topics with those of another group.
     *
     * @return the number of copied offsets; 0 if the source has none
     * @throws RequestFailed with code 29 if the names cannot be stored, or 1 if the write fails; nothing is copied then
     */
    public int copy(String from, String to, Collection<String> topics) {
        Map<GroupTopic, SortedMap<Integer, Long>> copies = new HashMap<>();
        for (String topic : topics) {
            SortedMap<Integer, Long> offsets = of(from, topic);
            if (!offsets.isEmpty() && !from.equals(to)) {
                copies.put(new GroupTopic(to, topic).checked(), offsets);
            }
        }
        if (!copies.isEmpty()) {
            positions.reserve(to, copies);
            copies.keySet().forEach(key -> pops().forget(to, key.topic()));
            store("copy to group[" + Quoted.bounded(to) + "]", copies, TopicProgress::replace);
            forgetStarts(copies.keySet());
            copies.keySet().forEach(key -> pops().offsetsReset(to, key.topic()));
        }
        return copies.values().stream().mapToInt(Map::size).sum();
    }

    /** Removes a group's offsets and receipts in one topic. Stored as a replacement by no offsets. Fails as {@link #copy}. */
    public void forget(String group, String topic) {
        GroupTopic key = new GroupTopic(group, topic).checked();
        pops().forget(group, topic);
        store("removal of " + key.describe(), Map.of(key, new TreeMap<>()), TopicProgress::replace);
        forgetStarts(Set.of(key));
    }

    private void forgetStarts(Set<GroupTopic> keys) {
        positions.forgetStarts(keys::contains);
        note();
    }

    Set<String> groups() {
        return table.groupsWithOffsets();
    }

    /** The topics in which a group has offsets. */
    public Set<String> topicsOf(String group) {
        return table.topicsOf(group);
    }

    /** The groups that have offsets in a topic. */
    public Set<String> groupsOf(String topic) {
        return table.groupsOf(topic);
    }

    /**
     * Deletes a topic's offsets for all groups. They are removed from memory even if this method throws.
     *
     * @throws UncheckedIOException if the deletion could not be stored; {@link #persist} tries again
     */
    public void deleteTopic(String topic) {
        // The slaves remove these offsets with the topic, so they go even if the record is refused.
        if (table.removeTopic(topic)) {
            changed = true;
        }
        delete(() -> table.removeTopic(topic), OffsetState.DELETE_TOPIC, topic);
    }

    /**
     * Deletes a group's offsets in all topics, as {@link #deleteTopic} does. They stay if the record is rejected.
     */
    public void deleteGroup(String group) {
        pops().forget(group, null);
        delete(() -> removeGroup(group), OffsetState.DELETE_GROUP, group);
    }

    private boolean removeGroup(String group) {
        positions.forgetStarts(key -> key.group().equals(group));
        return table.removeGroup(group);
    }

    private void delete(BooleanSupplier removal, int kind, String name) {
        Runnable change = () -> {
            if (removal.getAsBoolean()) {
                changed = true;
            }
        };
        synchronized (writeLock) {
            // Written even if nothing is left in memory, because a repeated deletion may be the retry of a failed
            // write.
            log.commitDeletion(kind, name, change);
        }
    }

    /** Returns all offsets without the resets, for a slave. */
    public ConsumerOffsets all() {
        ConsumerOffsets now = table.collect(file.version());
        return new ConsumerOffsets(now.dataVersion(), now.offsets(), new TreeMap<>());
    }

    /**
     * Writes the table if it has changed since the last write. Blocks on disk I/O.
     *
     * @throws UncheckedIOException if the write fails; the message names the file and the reason, and the next call
     *     tries again
     */
    public void persist() {
        maintain();
        synchronized (writeLock) {
            if (!changed) {
                return;
            }
            table.count();
            changed = false;
            try {
                file.write(table.collect(file.nextVersion()));
            } catch (IOException failure) {
                changed = true;
                throw new UncheckedIOException(failure);
            } catch (RuntimeException | Error failure) {
                changed = true;
                throw failure;
            }
        }
    }

    /** Frees the records of consumers that no recent break concerns. */
    public void maintain() {
        positions.maintain();
    }

    /**
     * Appends the changes since the last call to the log, so that they survive a process crash. Does not wait for a flush. If the
     * log refuses them, the next call tries again.
     */
    public void note() {
        if (!unlogged.isEmpty() || log.hasUnloggedHistory()) {
            var unused = tryLogChanges();
        }
    }

    /** As {@link #note}, and waits for a concurrent call. False if the changes were refused. */
    boolean tryLogChanges() {
        synchronized (writeLock) {
            List<GroupTopic> keys = List.copyOf(unlogged);
            keys.forEach(unlogged::remove);
            if (log.offer(keys)) {
                return true;
            }
            unlogged.addAll(keys);
            return false;
        }
    }

    Set<GroupTopic> unlogged() {
        return unlogged;
    }

    /** Stores the given changes, and applies them in memory once they are on disk. */
    private void store(String what, Map<GroupTopic, SortedMap<Integer, Long>> changes, Update update) {
        synchronized (writeLock) {
            SortedMap<String, SortedMap<Integer, Long>> offsets = new TreeMap<>();
            SortedMap<String, SortedMap<Integer, Long>> resets = new TreeMap<>();
            changes.forEach((key, queues) -> {
                TopicProgress preview = new TopicProgress();
                TopicProgress known = table.find(key);
                if (known != null) {
                    preview.replace(known.offsets());
                    preview.reset(known.resets());
                }
                update.apply(preview, queues);
                offsets.put(key.key(), preview.offsets());
                resets.put(key.key(), preview.resets());
            });
            resets.values().removeIf(Map::isEmpty);
            try {
                log.commit(new ConsumerOffsets(DataVersion.NONE, offsets, resets), () -> {
                    changes.forEach((key, queues) -> update.apply(table.getOrCreate(key), queues));
                    // Commits that were logged while the record waited would undo it on the slaves.
                    unlogged.addAll(changes.keySet());
                });
            } catch (IOException failure) {
                LOG.error("offsets not stored what=[{}]", what, failure);
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        what + " refused: it could not be stored, see the log of the broker; nothing has changed");
            }
        }
    }

    /** Must be called after the change, so that a thread that clears the flag then collects the change. */
    void changed(GroupTopic key) {
        if (!changed) {
            changed = true;
        }
        if (!log.committedOnSlave(key)) {
            unlogged.add(key);
        }
    }
}
