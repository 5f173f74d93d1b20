package io.pharos.broker.state.offset;

import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.core.statelog.TableChange;
import io.pharos.broker.state.position.Break;
import io.pharos.broker.state.position.Break.Cause;
import io.pharos.broker.state.position.HistoryFormat;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consumer offsets as commit log records. A master stores consumers' commits in its table first and logs them afterwards, so
 * it does not apply those records. An operator's change takes effect when its record is confirmed, even after its request has
 * timed out. The snapshot is {@code consumerOffset.json}, the keys of the commits that only this replica may have, and the history.
 *
 * <p>The lines of the {@link HistoryFormat} and the {@link StartTable} are the names in a record of commits, the document in the snapshot, and a file of the
 * export. A master uses a break at once, and logs it as soon as its log accepts records.
 */
final class OffsetState implements ReplicatedOffsets {
    static final int DELETE_TOPIC = 2;
    static final int DELETE_GROUP = 3;
    private static final int COMMITS = 0;

    /** An operator's reset or copy, which also replaces a slave's local commits. */
    private static final int REPLACEMENT = 1;

    private static final int MAX_OFFSETS_PER_RECORD = 1_000;
    private static final int MAX_LINES_PER_RECORD = 200;
    private static final int MAX_UNLOGGED_LINES = 50_000;

    private static final String HISTORY_FILE = "offsets-history";

    /** A line in the snapshot of a slave or a copy that has not been the master since it started. */
    private static final String FOLLOWER = "follower";

    /** Starts the line of a snapshot that has the {@link OffsetFile#stamp}, by which a copied directory is recognized. */
    private static final String STAMP = "stamp ";

    private final Offsets offsets;
    private final GroupPositions positions;
    private final ProgressTable table;
    private final ChangeLog log;
    private final Set<GroupTopic> local = ConcurrentHashMap.newKeySet();

    /** A master's appended commits, with the offset at which they are confirmed. */
    private final Map<GroupTopic, Long> unconfirmed = new ConcurrentHashMap<>();

    /** What a master does when it applies the record of an operator's change. */
    private final Map<ByteBuffer, Runnable> onApply = new ConcurrentHashMap<>();

    /** The lines of the history that a master has not appended yet. */
    private final Queue<String> unloggedHistory = new ConcurrentLinkedQueue<>();

    private volatile boolean isHistoryDue;

    /** Whether this master has yet to mark its log as intact. A crash before its break is logged must count as a loss. */
    private volatile boolean isMarkDue;

    private volatile boolean master;
    private volatile boolean hasLed;

    /** Whether the store is a copy, of another master's or of a directory, whose original may have got further. */
    private volatile boolean isCopy;

    /** The break with which this master has started an empty store, until it is known to replace another one. */
    private final AtomicReference<@Nullable Break> newStore = new AtomicReference<>();

    /** A change of store that a name server has reported before this master started. Guarded by {@link #newStore}. */
    private @Nullable String dueStoreChange;

    /** The offsets from before this master served without a name server's response. Guarded by {@link #newStore}. */
    private @Nullable ConsumerOffsets beforeVerification;

    /** The break with which the next master starts, if any. */
    private volatile Supplier<Optional<Cause>> nextBreak = () -> Optional.of(causeAtStartup());

    OffsetState(Offsets offsets, ProgressTable table, GroupPositions positions, StateLog state) {
        this.offsets = offsets;
        this.table = table;
        this.positions = positions;
        log = state.changesOf(this);
    }

    private Cause causeAtStartup() {
        if (isCopy || (log.hasCrashed() && !log.hasSurvivedCrash())) {
            return Cause.LOSS;
        }
        return log.isEmpty() ? Cause.NEW_STORE : Cause.RESTART;
    }

    @Override
    public void sentToSlave(long connectionId, String group, String topic, int queueId) {
        positions.delivered(connectionId, group, topic, queueId, Long.MAX_VALUE);
    }

    @Override
    public void setLogComplete(boolean isComplete) {
        Cause cause = causeAtStartup() == Cause.NEW_STORE ? Cause.NEW_STORE : Cause.LOSS;
        nextBreak = () -> isComplete ? Optional.empty() : Optional.of(cause);
        if (!isComplete) {
            log.setIntact(false);
        }
    }

    @Override
    public void appendLoss() {
        if (nextBreak.get().equals(Optional.of(Cause.LOSS))) {
            Break loss = positions.newBreak(Break.newGeneration(), Cause.LOSS, log.end());
            if (offerHistory(List.of(HistoryFormat.line(loss, null)))) {
                nextBreak =
                        () -> positions.hasGeneration(loss.generation()) ? Optional.empty() : Optional.of(Cause.LOSS);
            }
        }
    }

    @Override
    public void start() {
        long end = log.end();
        List<GroupTopic> rewound = positions.rewindLost(end);
        local.addAll(rewound);
        (rewound.isEmpty() ? nextBreak.get() : Optional.of(Cause.LOSS)).ifPresent(cause -> {
            Break added = addBreak(cause, end);
            newStore.set(cause == Cause.NEW_STORE ? added : null);
            // An empty log stays empty. Its break goes with the first commits.
            isHistoryDue = cause != Cause.NEW_STORE;
        });
        synchronized (newStore) {
            master = true;
            recordStoreChange();
        }
        hasLed = true;
        isMarkDue = true;
        if (!rewound.isEmpty()) {
            offsets.applied();
        }
        log.changedLocally();
        List<GroupTopic> keys = List.copyOf(local);
        if (offer(keys)) {
            keys.forEach(local::remove);
        }
        offsets.pops().rewindLost(end);
    }

    @Override
    public void storeUnverified() {
        synchronized (newStore) {
            beforeVerification = table.collect(DataVersion.NONE);
        }
    }

    @Override
    public void storeVerified(@Nullable String change, boolean replaces) {
        synchronized (newStore) {
            if (change != null) {
                dueStoreChange = change;
            } else if (replaces && newStore.get() != null) {
                dueStoreChange = Break.newGeneration();
            }
            if (master) {
                recordStoreChange();
            }
            beforeVerification = null;
        }
    }

    private void recordStoreChange() {
        String change = dueStoreChange;
        dueStoreChange = null;
        if (change == null || positions.hasGeneration(change)) {
            return;
        }
        boolean isNew = newStore.getAndSet(null) != null;
        unloggedHistory.add(
                HistoryFormat.line(positions.addBreak(change, isNew ? Cause.LOSS : Cause.OTHER_STORE, 0), null));
        if (!isNew) {
            isHistoryDue = true;
        }
        if (beforeVerification != null) {
            positions.rewindTo(beforeVerification);
        }
        log.setIntact(false);
        isMarkDue = true;
    }

    private Break addBreak(Cause cause, long logOffset) {
        Break added = positions.addBreak(cause, logOffset);
        unloggedHistory.add(HistoryFormat.line(added, null));
        return added;
    }

    @Override
    public void stop() {
        master = false;
        isMarkDue = false;
        synchronized (newStore) {
            newStore.set(null);
            beforeVerification = null;
        }
        isHistoryDue = false;
        unloggedHistory.clear();
        onApply.clear();
        // The next master may never get these commits from the log, so they are forwarded to it.
        local.addAll(unreplicated());
        unconfirmed.clear();
        if (!local.isEmpty()) {
            log.changedLocally();
        }
    }

    private Set<GroupTopic> unreplicated() {
        Set<GroupTopic> keys = new HashSet<>(offsets.unlogged());
        forgetConfirmed();
        keys.addAll(unconfirmed.keySet());
        return keys;
    }

    private void forgetConfirmed() {
        long confirmed = log.confirmed();
        unconfirmed.values().removeIf(end -> end <= confirmed);
    }

    @Override
    public boolean isMaster() {
        return master;
    }

    /** Queues a line of the history or the starts for the other replicas. A slave's records of its clients stay with it. */
    void logHistory(String line) {
        if (master && unloggedHistory.size() < MAX_UNLOGGED_LINES) {
            unloggedHistory.add(line);
            isHistoryDue = true;
        }
    }

    boolean hasUnloggedHistory() {
        return isHistoryDue || isMarkDue;
    }

    @Override
    public CompletableFuture<Void> replicate() {
        return offsets.tryLogChanges() && master && log.isWritable()
                ? log.applied()
                : CompletableFuture.failedFuture(new IOException("the commit log accepts no offsets"));
    }

    @Override
    public void forgetTopic(String topic) {
        if (table.removeTopic(topic)) {
            offsets.applied();
            log.changedLocally();
        }
    }

    /** Appends the current state of entries without waiting; false if they were refused. */
    boolean offer(List<GroupTopic> keys) {
        forgetConfirmed();
        keys.forEach(key -> unconfirmed.put(key, Long.MAX_VALUE));
        boolean appended = ((keys.isEmpty() && !isHistoryDue) || appendHistory()) && append(keys);
        long end = log.end();
        if (appended) {
            keys.forEach(key -> unconfirmed.put(key, end));
            markIfDue();
        }
        return appended;
    }

    private void markIfDue() {
        if (isMarkDue && (unloggedHistory.isEmpty() || newStore.get() != null)) {
            isMarkDue = false;
            CompletableFuture<Void> unused = log.applied().thenRun(() -> {
                if (master && !isMarkDue) {
                    log.setIntact(true);
                }
            });
        }
    }

    private synchronized boolean appendHistory() {
        isHistoryDue = false;
        while (!unloggedHistory.isEmpty()) {
            List<String> lines =
                    unloggedHistory.stream().limit(MAX_LINES_PER_RECORD).toList();
            if (!offerHistory(lines)) {
                isHistoryDue = true;
                return false;
            }
            lines.forEach(unloggedHistory::remove);
        }
        return true;
    }

    private boolean offerHistory(List<String> lines) {
        byte[] noOffsets = table.collect(List.of(), DataVersion.NONE).encode();
        return log.offer(TableChange.encode(COMMITS, lines, noOffsets));
    }

    private boolean append(List<GroupTopic> keys) {
        int from = 0;
        int count = 0;
        for (int i = 0; i < keys.size(); i++) {
            TopicProgress progress = table.find(keys.get(i));
            count += progress == null ? 1 : progress.size();
            if (count >= MAX_OFFSETS_PER_RECORD || i == keys.size() - 1) {
                byte[] entries = table.collect(keys.subList(from, i + 1), DataVersion.NONE)
                        .encode();
                if (!log.offer(TableChange.encode(COMMITS, List.of(), entries))) {
                    return false;
                }
                from = i + 1;
                count = 0;
            }
        }
        return true;
    }

    /** Stores replaced entries, and then runs {@code change}, which makes the same change in the table. */
    void commit(ConsumerOffsets entries, Runnable change) throws IOException {
        commit(TableChange.encode(REPLACEMENT, List.of(), entries.encode()), change);
    }

    /** As {@link #commit}, for all offsets of a topic or a group. */
    void commitDeletion(int kind, String name, Runnable change) {
        try {
            commit(TableChange.encode(kind, List.of(name), new byte[0]), change);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void commit(byte[] record, Runnable change) throws IOException {
        ByteBuffer key = ByteBuffer.wrap(record);
        // An equal change that has timed out may still wait for its record.
        boolean first = onApply.putIfAbsent(key, change) == null;
        log.commit(record, () -> {
            if (first) {
                onApply.remove(key);
            }
        });
    }

    /** Records a changed entry if the broker is a slave; false on a master. */
    boolean committedOnSlave(GroupTopic key) {
        if (master) {
            return false;
        }
        local.add(key);
        log.changedLocally();
        return true;
    }

    @Override
    public void adopt(ConsumerOffsets entries) {
        // The master lacks the offsets of a topic or a group that it has deleted.
        table.removeIf(key -> !local.contains(key) && !entries.offsets().containsKey(key.key()));
        merge(entries, false);
        log.changedLocally();
    }

    @Override
    public List<LocalCommit> localCommits() {
        List<LocalCommit> commits = new ArrayList<>();
        local.forEach(key -> commits.add(new LocalCommit(key.group(), key.topic(), offsetsOf(key))));
        return commits;
    }

    /** The master has the progress of pops from the log. As a commit, it would move them back and discard their receipts. */
    private Map<Integer, Long> offsetsOf(GroupTopic key) {
        TopicProgress progress = table.find(key);
        Map<Integer, Long> own = new TreeMap<>(progress == null ? Map.of() : progress.offsets());
        own.entrySet()
                .removeIf(
                        queue -> queue.getValue() <= offsets.pops().consumed(key.group(), key.topic(), queue.getKey()));
        return own;
    }

    @Override
    public void forwarded(LocalCommit commit) {
        GroupTopic key = new GroupTopic(commit.group(), commit.topic());
        local.remove(key);
        if (!offsetsOf(key).equals(commit.offsets())) {
            local.add(key);
        }
        log.changedLocally();
    }

    @Override
    public String name() {
        return "offsets";
    }

    @Override
    public void restore(byte @Nullable [] snapshot) throws IOException {
        if (snapshot != null) {
            SnapshotFormat.unversioned("consumer offsets").read(snapshot, this::load);
        }
    }

    private void load(Decoder in) {
        int unusedKind = in.int8();
        for (String name : TableChange.readNames(in)) {
            GroupTopic key = GroupTopic.of(name);
            if (key != null) {
                local.add(key);
            }
        }
        List<String> lines =
                StandardCharsets.UTF_8.decode(in.rest()).toString().lines().toList();
        String stamp = STAMP + offsets.fileStamp();
        boolean isChanged = lines.stream().anyMatch(line -> line.startsWith(STAMP) && !line.equals(stamp));
        // A kill can also fall between the writes of the file and of this snapshot.
        isCopy = lines.contains(FOLLOWER) || (isChanged && !log.hasSurvivedCrash());
        positions.replace(lines);
    }

    @Override
    public Snapshot snapshot() {
        List<String> lines = new ArrayList<>(positions.lines());
        if (!hasLed && (isCopy || !log.isWritable())) {
            lines.add(FOLLOWER);
        }
        return () -> {
            try {
                offsets.persist();
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            }
            Set<GroupTopic> keys = new HashSet<>(local);
            if (master) {
                keys.addAll(unreplicated());
            }
            return TableChange.encode(
                    COMMITS,
                    keys.stream().map(GroupTopic::key).toList(),
                    (STAMP + offsets.fileStamp() + "\n" + String.join("\n", lines)).getBytes(StandardCharsets.UTF_8));
        };
    }

    @Override
    public void apply(ByteBuffer record, long offset) {
        TableChange change = TableChange.read(
                new Decoder(record), "consumer offset", COMMITS, REPLACEMENT, DELETE_TOPIC, DELETE_GROUP);
        if (master) {
            Runnable own = onApply.isEmpty() ? null : onApply.remove(record);
            if (own != null) {
                own.run();
                offsets.applied();
            }
            return;
        }
        switch (change.kind()) {
            case DELETE_TOPIC -> change.names().forEach(table::removeTopic);
            case DELETE_GROUP -> {
                change.names().forEach(table::removeGroup);
                positions.forgetStarts(key -> change.names().contains(key.group()));
            }
            default -> {
                positions.apply(change.names());
                merge(ConsumerOffsets.decode(change.document()), change.kind() == REPLACEMENT);
            }
        }
        offsets.applied();
    }

    private void merge(ConsumerOffsets entries, boolean replaceLocal) {
        entries.offsets().forEach((name, queues) -> {
            GroupTopic key = GroupTopic.of(name);
            if (key == null) {
                return;
            }
            if (replaceLocal) {
                local.remove(key);
            }
            SortedMap<Integer, Long> valid = new TreeMap<>(queues);
            valid.entrySet().removeIf(queue -> queue.getKey() < 0 || queue.getValue() < 0);
            table.getOrCreate(key)
                    .follow(valid, entries.resets().getOrDefault(name, new TreeMap<>()), local.contains(key));
        });
        offsets.applied();
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        positions.topicDeleted(topic, offset);
        if (table.removeTopic(topic)) {
            offsets.applied();
        }
        return true;
    }

    @Override
    public Snapshot export(Path directory) throws IOException {
        Files.write(directory.resolve(HISTORY_FILE), positions.lines());
        return () -> table.collect(DataVersion.NONE).encode();
    }

    @Override
    public void install(byte[] snapshot, Path directory) throws IOException {
        Path history = directory.resolve(HISTORY_FILE);
        positions.replace(Files.exists(history) ? Files.readAllLines(history) : List.of());
        isCopy = true;
        local.clear();
        unconfirmed.clear();
        table.removeIf(key -> true);
        merge(ConsumerOffsets.decode(ByteBuffer.wrap(snapshot)), true);
    }
}
