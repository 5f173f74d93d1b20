package io.pharos.broker.offset;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.broker.offset.internal.PopProgress;
import io.pharos.broker.offset.internal.ReplicatedOffsets;
import io.pharos.broker.role.internal.Role;
import io.pharos.broker.state.internal.StateLog;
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
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far each group is in each queue.
 *
 * <p>An offset is that of the next message to consume. Commits outlive this process once {@link #note} has seen them, and a
 * loss of power after the next {@link #persist}; the messages of those that are lost are consumed again. Resets, copies and
 * deletions are on disk when their methods return. A group has no offset only where it never committed one: files that
 * cannot be read keep the table from opening. In a broker, changes are commit log records and the file is a snapshot
 * ({@link #logTo}).
 *
 * <p>Thread-safe. Look-ups and commits wait for the disk only where nobody has used the queue since the start; what writes
 * excludes each other.
 */
public final class Offsets {
    private static final Logger LOG = LoggerFactory.getLogger(Offsets.class);

    private final OffsetFile file;
    private final QueueBounds bounds;
    private final OffsetQuota quota;
    private final ProgressTable table;

    /** Held while the file is written, and by what must be on disk before it can be seen. */
    private final Object writing = new Object();

    /** Whether memory may be ahead of the file. Set after a change, cleared before what is written is collected. */
    private volatile boolean changed;

    /** What the journal does not have yet. Entered after the change, taken out before it is collected. */
    private final Set<GroupTopic> unnoted = ConcurrentHashMap.newKeySet();

    private volatile @Nullable OffsetState state;

    private volatile PopProgress pop = PopProgress.NONE;

    private Offsets(OffsetFile file, QueueBounds bounds, OffsetQuota quota, ProgressTable table) {
        this.file = file;
        this.bounds = bounds;
        this.quota = quota;
        this.table = table;
    }

    /**
     * Loads the table, taking over a file that the original wrote.
     *
     * @param file {@code consumerOffset.json}; its folder is created at the first write
     * @param bounds asked when somebody asks for an offset or commits one, not before
     * @param clock stamps the data version
     * @param most offsets that are stored, for at most a fifth as many pairs of group and topic;
     *     what the files have beyond that is taken all the same
     * @throws IOException when files are there that cannot be read or of which none is good; names file and remedy
     */
    public static Offsets open(Path file, FileOps files, QueueBounds bounds, Clock clock, long most)
            throws IOException {
        OffsetFile source = new OffsetFile(file, files, clock);
        OffsetQuota quota = new OffsetQuota(most);
        Offsets offsets = new Offsets(source, bounds, quota, new ProgressTable(clock, quota));
        offsets.take(source.load());
        int noted = source.loadChanges(changes -> {
            offsets.take(changes);
            offsets.changed = true;
        });
        offsets.table.forEach((key, progress) -> progress.doubt());
        offsets.table.count();
        LOG.info(
                "offsets loaded file=[{}] groupsInTopics=[{}] journalEntries=[{}]",
                source.path(),
                offsets.table.size(),
                noted);
        return offsets;
    }

    /** Stores changes as records of a state log from now on. */
    public void logTo(StateLog log, Role role) {
        OffsetState component = new OffsetState(this, table, log);
        log.register(component);
        role.register(component);
        state = component;
    }

    /** The offsets as a slave holds them. Needs {@link #logTo}. */
    public ReplicatedOffsets replicated() {
        return Objects.requireNonNull(state, "state");
    }

    /** The table has changed through a record. */
    void applied() {
        changed = true;
    }

    private void take(ConsumerOffsets loaded) {
        take(loaded.offsets(), Progress::replace);
        take(loaded.resets(), Progress::reset);
    }

    private void take(SortedMap<String, SortedMap<Integer, Long>> loaded, Taking taking) {
        for (Map.Entry<String, SortedMap<Integer, Long>> entry : loaded.entrySet()) {
            GroupTopic key = GroupTopic.of(entry.getKey());
            SortedMap<Integer, Long> possible = new TreeMap<>(entry.getValue());
            possible.entrySet().removeIf(queue -> queue.getKey() < 0 || queue.getValue() < 0);
            if (key == null || possible.size() < entry.getValue().size()) {
                LOG.warn("invalid offsets skipped name=[{}]", Quoted.bounded(entry.getKey()));
            }
            if (key != null && !possible.isEmpty()) {
                taking.take(table.enter(key), possible);
            }
        }
    }

    private interface Taking {
        void take(Progress progress, SortedMap<Integer, Long> queues);
    }

    /**
     * Ends the doubt about an offset of an earlier run. One that lies beyond what its queue had at the start is put back there:
     * the messages up to it were lost with power, and those that have come since would be left out. Found out when somebody
     * asks, because it opens the queue.
     */
    private Progress settled(GroupTopic key, Progress progress, int queueId) {
        if (progress.isDoubted(queueId) && bounds.exists(key.topic(), queueId)) {
            long end = endAtStart(key.topic(), queueId);
            progress.settle(queueId, end).ifPresent(offset -> {
                changed(key);
                LOG.warn(
                        "consumer offset moved back because messages were lost group=[{}] topic=[{}]"
                                + " queue=[{}] offset=[{}] end=[{}]",
                        Quoted.bounded(key.group()),
                        Quoted.bounded(key.topic()),
                        queueId,
                        offset,
                        end);
            });
        }
        return progress;
    }

    /** The offset above which a consumer may have read messages that were lost since. */
    long endAtStart(String topic, int queueId) {
        OffsetState logged = state;
        return logged == null || logged.mayLackReadMessages() ? bounds.endAtStart(topic, queueId) : Long.MAX_VALUE;
    }

    /** Where a group goes on in a queue; empty when it has no offset there. A reset that waits is its offset. */
    public OptionalLong find(String group, String topic, int queueId) {
        GroupTopic key = new GroupTopic(group, topic);
        Progress progress = table.find(key);
        return progress == null
                ? OptionalLong.empty()
                : settled(key, progress, queueId).offset(queueId);
    }

    /** All offsets of a group in a topic, by queue; a copy. */
    public SortedMap<Integer, Long> of(String group, String topic) {
        GroupTopic key = new GroupTopic(group, topic);
        Progress progress = table.find(key);
        if (progress == null) {
            return new TreeMap<>();
        }
        progress.doubted().forEach(queueId -> settled(key, progress, queueId));
        return progress.offsets();
    }

    /**
     * Moves a group forward in a queue. An offset below that of the oldest message is taken: its messages were deleted
     * before they could be consumed. A lower one than is known changes nothing, unless the known one lies beyond the end
     * of the queue, which lost messages.
     *
     * @throws RequestFailed 29 for a queue that the topic does not have and for an offset that the queue cannot have, 1 for the
     *     first of a queue when there is no room for more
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
        GroupTopic key = new GroupTopic(group, topic);
        long end = checkedEnd("offset", key, queueId, offset);
        if (!quota.tryAdd(table.find(key), queueId)) {
            throw key.refusal(
                    ResponseCode.SYSTEM_ERROR,
                    "offset " + offset,
                    queueId,
                    "this broker stores " + quota.usage()
                            + "; delete groups and topics that nobody uses, or give it more PHAROS_HEAP");
        }
        Commit outcome = settled(key, table.enter(key), queueId).commit(queueId, offset, end, mayRewind);

        if (outcome == Commit.TAKEN) {
            changed(key);
        }
        return outcome;
    }

    /**
     * A push consumer goes on where it was before the start. When the queue did not have so much then, messages were lost with
     * power, and those that have come in their place would be left out: the group is reset to what is known of it. When nothing
     * is, and the queue is younger than the start, the consumer was at one of a deleted topic if the queue is shorter, or if
     * the group is remembered to have consumed there: it begins anew.
     */
    public void resume(String group, String topic, int queueId, long offset) {
        GroupTopic key = new GroupTopic(group, topic);
        Progress progress = table.recall(key);
        if (progress == null || progress.offset(queueId).isEmpty()) {
            if ((offset > bounds.maxOffset(topic, queueId)
                            || (progress != null && progress.hadConsumed(queueId, offset)))
                    && endAtStart(topic, queueId) == 0
                    && bounds.exists(topic, queueId)
                    && table.enter(key).beginAnew(queueId, bounds.minOffset(topic, queueId), offset)) {
                changed(key);
                LOG.info(
                        "consumer of a deleted topic restarts from the beginning group=[{}] topic=[{}]"
                                + " queue=[{}] offset=[{}]",
                        Quoted.bounded(group),
                        Quoted.bounded(topic),
                        queueId,
                        offset);
            }
            return;
        }
        // Whoever was given something since the start has got there in the right way.
        if ((progress.pull(queueId).isEmpty() || progress.isInherited(queueId))
                && settled(key, progress, queueId).offset(queueId).orElse(offset) < offset
                && offset > endAtStart(topic, queueId)
                && progress.putBack(queueId, offset)) {
            changed(key);
            LOG.warn(
                    "consumer moved back because messages were lost group=[{}] topic=[{}] queue=[{}]"
                            + " offset=[{}] to=[{}]",
                    Quoted.bounded(group),
                    Quoted.bounded(topic),
                    queueId,
                    offset,
                    progress.findReset(queueId).orElse(offset));
        }
    }

    /** As {@link #resume}, for a commit that arrives before the group's first pull from this master. Not part of the public API. */
    public void resumeByCommit(String group, String topic, int queueId, long offset) {
        Progress progress = table.find(new GroupTopic(group, topic));
        if (progress != null && progress.isInherited(queueId)) {
            resume(group, topic, queueId, offset);
        }
    }

    /**
     * A consumer has begun where a reset put it. What others of the group consumed before, and commit late, is refused until
     * all of it was given out again; in memory only.
     */
    public void followReset(String group, String topic, int queueId) {
        GroupTopic key = new GroupTopic(group, topic);
        Progress progress = table.find(key);
        if (progress != null && progress.findReset(queueId).isPresent()) {
            progress.followReset(queueId, bounds.maxOffset(topic, queueId));
            changed(key);
        }
    }

    /**
     * One of a group who reads where he likes, as push consumers do not, asks for an offset. When he leaves out what a reset
     * would have him read again, what he commits counts again.
     */
    public void seek(String group, String topic, int queueId, long offset) {
        Progress progress = table.recall(new GroupTopic(group, topic));
        if (progress != null) {
            progress.seek(queueId, offset);
        }
    }

    /** Notes what a group was given to consume from a queue; in memory only, and as far as there is room. */
    public void pulled(String group, String topic, int queueId, long offset, long nextOffset) {
        GroupTopic key = new GroupTopic(group, topic);
        if (quota.tryAdd(table.find(key), queueId)) {
            table.enter(key).pulled(queueId, offset, nextOffset);
        }
    }

    /** Keeps the progress of pop consumers in step with resets, copies and deletions. */
    public void follow(PopProgress progress) {
        pop = progress;
    }

    /** Lets pops continue at an offset that a client has committed. */
    public void movePops(String group, String topic, int queueId, long offset) {
        pop.offsetCommitted(group, topic, queueId, offset);
    }

    /** How many messages at or after its offset a group has acknowledged by pop. */
    public long finishedAfter(String group, String topic, int queueId, long offset) {
        return pop.finishedAfter(group, topic, queueId, offset);
    }

    /** The next offset that a group will get from a queue; empty when it got nothing since the start or a reset. */
    public OptionalLong findPulled(String group, String topic, int queueId) {
        Progress progress = table.find(new GroupTopic(group, topic));
        return progress == null ? OptionalLong.empty() : progress.pull(queueId);
    }

    /**
     * Puts a group back or forward in one queue.
     *
     * @throws RequestFailed as {@link #reset(String, String, Map)}
     */
    public void reset(String group, String topic, int queueId, long offset) {
        reset(group, topic, Map.of(queueId, offset));
    }

    /**
     * Puts a group back or forward in queues of a topic, in all or none. It waits, through restarts, until it
     * is followed in each queue; until then commits are refused.
     *
     * @param targets offsets by queue
     * @throws RequestFailed 29 as {@link #commit}, 1 when it could not be stored; nothing is reset then
     */
    public void reset(String group, String topic, Map<Integer, Long> targets) {
        GroupTopic key = new GroupTopic(group, topic);
        targets.forEach((queueId, offset) -> checkedEnd("reset to", key, queueId, offset));
        store("reset of " + key.shown(), Map.of(key, new TreeMap<>(targets)), Progress::reset);
        pop.offsetsReset(group, topic);
    }

    /** Where a reset that waits leads to; empty when none waits. */
    public OptionalLong findReset(String group, String topic, int queueId) {
        GroupTopic key = new GroupTopic(group, topic);
        Progress progress = table.find(key);
        return progress == null
                ? OptionalLong.empty()
                : settled(key, progress, queueId).findReset(queueId);
    }

    /**
     * Gives a group the offsets of another in topics, in place of all that it has there.
     *
     * @return number of offsets that were copied; 0 when the source has none
     * @throws RequestFailed 29 when the names cannot be stored, 1 when the disk refuses; nothing is copied then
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
            copies.keySet().forEach(key -> pop.forget(to, key.topic()));
            store("copy to group[" + Quoted.bounded(to) + "]", copies, Progress::replace);
        }
        return copies.values().stream().mapToInt(Map::size).sum();
    }

    /** The topics that a group has offsets of. */
    public Set<String> topicsOf(String group) {
        return table.topicsOf(group);
    }

    /** The groups that have offsets of a topic. */
    public Set<String> groupsOf(String topic) {
        return table.groupsOf(topic);
    }

    /**
     * Forgets a topic, for all groups. Gone from memory when this throws, too. What its consumers still say of it does not
     * count for a new one of the name, if that comes within a day and before a restart.
     *
     * @throws UncheckedIOException when it could not be stored, which {@link #persist} will try again
     */
    public void deleteTopic(String topic) {
        // The slaves remove these offsets with the topic, so they go even if the record is refused.
        if (table.removeTopic(topic)) {
            changed = true;
        }
        delete(() -> table.removeTopic(topic), OffsetState.DELETE_TOPIC, topic);
    }

    /** Forgets a group, in all topics; as {@link #deleteTopic}. With a log, its offsets stay if the record is refused. */
    public void deleteGroup(String group) {
        pop.forget(group, null);
        delete(() -> table.removeGroup(group), OffsetState.DELETE_GROUP, group);
    }

    private void delete(BooleanSupplier removal, int kind, String name) {
        Runnable change = () -> {
            if (removal.getAsBoolean()) {
                changed = true;
            }
        };
        synchronized (writing) {
            // Also when nothing is left of it here: whoever deletes it again does so because the disk did not take it.
            OffsetState logged = state;
            if (logged == null) {
                change.run();
                persist();
            } else {
                logged.commitDeletion(kind, name, change);
            }
        }
    }

    /** What a slave is given: all offsets, without the resets. */
    public ConsumerOffsets all() {
        ConsumerOffsets now = table.collect(file.version());
        return new ConsumerOffsets(now.dataVersion(), now.offsets(), new TreeMap<>());
    }

    /**
     * Writes the table if it changed since it was last written. Blocks on the disk.
     *
     * @throws UncheckedIOException when it could not be stored; the next call tries again. Names file and reason
     */
    public void persist() {
        maintain();
        synchronized (writing) {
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

    /** Forgets long deleted topics, and checks loaded offsets against the queues that are in use. */
    public void maintain() {
        table.forgetOld();
        settleUsed();
    }

    /** The next start would take the messages that have come since this one for those that were lost. */
    private void settleUsed() {
        table.forEach((key, progress) -> progress.doubted().forEach(queueId -> {
            if (!bounds.isUnopened(key.topic(), queueId)) {
                settled(key, progress, queueId);
            }
        }));
    }

    /**
     * Puts what has changed since the last time where it outlives this process. Writes to the disk without waiting for it.
     * When that fails, or a table that is seldom written has let the journal grow to 64 MiB, only {@link #persist} counts
     * until the next one.
     */
    public void note() {
        if (!unnoted.isEmpty()) {
            var unused = tryNote();
        }
    }

    /** As {@link #note}, and waits for a concurrent call. False if the changes were refused. */
    boolean tryNote() {
        synchronized (writing) {
            List<GroupTopic> keys = List.copyOf(unnoted);
            keys.forEach(unnoted::remove);
            OffsetState logged = state;
            if (keys.isEmpty()
                    || (logged == null ? file.append(table.collect(keys, DataVersion.NONE)) : logged.offer(keys))) {
                return true;
            }
            unnoted.addAll(keys);
            return false;
        }
    }

    Set<GroupTopic> unnoted() {
        return unnoted;
    }

    /** Writes the table with changes in it, and makes them in memory when they are on disk. */
    private void store(String what, Map<GroupTopic, SortedMap<Integer, Long>> changes, Taking taking) {
        synchronized (writing) {
            OffsetState logged = state;
            ConsumerOffsets now =
                    logged == null ? table.collect(file.nextVersion()) : table.collect(List.of(), DataVersion.NONE);
            SortedMap<String, SortedMap<Integer, Long>> offsets = new TreeMap<>(now.offsets());
            SortedMap<String, SortedMap<Integer, Long>> resets = new TreeMap<>(now.resets());
            changes.forEach((key, queues) -> {
                Progress preview = new Progress();
                Progress known = table.find(key);
                if (known != null) {
                    preview.replace(known.offsets());
                    preview.reset(known.resets());
                }
                taking.take(preview, queues);
                offsets.put(key.key(), preview.offsets());
                resets.put(key.key(), preview.resets());
            });
            resets.values().removeIf(Map::isEmpty);
            Runnable change = () -> changes.forEach((key, queues) -> taking.take(table.enter(key), queues));
            try {
                ConsumerOffsets next = new ConsumerOffsets(now.dataVersion(), offsets, resets);
                if (logged == null) {
                    file.write(next);
                    change.run();
                } else {
                    logged.commit(next, () -> {
                        change.run();
                        // Commits that were logged while the record waited would undo it on the slaves.
                        unnoted.addAll(changes.keySet());
                    });
                }
            } catch (IOException failure) {
                LOG.error("offsets not stored what=[{}]", what, failure);
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        what + " refused: it could not be stored, see the log of the broker; nothing has changed");
            }
        }
    }

    /** Changes are seen before this is set, so that whoever clears it first collects them. */
    private void changed(GroupTopic key) {
        if (!changed) {
            changed = true;
        }
        OffsetState logged = state;
        if (logged == null || !logged.committedOnSlave(key)) {
            unnoted.add(key);
        }
    }

    private long checkedEnd(String what, GroupTopic key, int queueId, long offset) {
        key.checked();
        if (queueId < 0 || !bounds.exists(key.topic(), queueId)) {
            throw key.refusal(
                    ResponseCode.INVALID_PARAMETER, what + " " + offset, queueId, "the topic has no such queue");
        }
        long end = bounds.maxOffset(key.topic(), queueId);
        if (offset < 0 || offset > end) {
            throw key.refusal(
                    ResponseCode.INVALID_PARAMETER,
                    what + " " + offset,
                    queueId,
                    "it must be from 0 to " + end + ", where the queue ends");
        }
        return end;
    }

    /** Makes the table part of a broker's memory budget. Not part of the public API. */
    public void limitBy(MemoryAccount memory) {
        quota.limitBy(memory);
    }
}
