package io.pharos.broker.offset;

import io.pharos.broker.offset.internal.ReplicatedOffsets;
import io.pharos.broker.role.internal.MasterService;
import io.pharos.broker.state.internal.ChangeLog;
import io.pharos.broker.state.internal.StateComponent;
import io.pharos.broker.state.internal.StateLog;
import io.pharos.broker.state.internal.TableChange;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Consumer offsets as commit log records. A master changes its table first and logs the changed entries afterwards, so it
 * does not apply its own records. The snapshot is {@code consumerOffset.json} and the keys of a slave's local commits.
 */
final class OffsetState implements StateComponent, MasterService, ReplicatedOffsets {
    static final int DELETE_TOPIC = 2;
    static final int DELETE_GROUP = 3;
    private static final int COMMITS = 0;

    /** An operator's reset or copy, which also replaces a slave's local commits. */
    private static final int REPLACEMENT = 1;

    private static final int MAX_OFFSETS_PER_RECORD = 1_000;

    private final Offsets offsets;
    private final ProgressTable table;
    private final ChangeLog log;
    private final Set<GroupTopic> local = ConcurrentHashMap.newKeySet();
    private volatile boolean master;

    OffsetState(Offsets offsets, ProgressTable table, StateLog state) {
        this.offsets = offsets;
        this.table = table;
        log = state.changesOf(this);
    }

    @Override
    public void start() {
        master = true;
        List<GroupTopic> keys = List.copyOf(local);
        if (offer(keys)) {
            keys.forEach(local::remove);
        }
    }

    @Override
    public void stop() {
        master = false;
    }

    /** Appends the current state of entries without waiting; false if the log refused them. */
    boolean offer(List<GroupTopic> keys) {
        int from = 0;
        int count = 0;
        for (int i = 0; i < keys.size(); i++) {
            Progress progress = table.find(keys.get(i));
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

    void commit(ConsumerOffsets entries, Runnable onFailure) throws IOException {
        try {
            log.commit(TableChange.encode(REPLACEMENT, List.of(), entries.encode()));
        } catch (IOException | RuntimeException failure) {
            onFailure.run();
            throw failure;
        }
    }

    void commitDeletion(int kind, String name) {
        try {
            log.commit(TableChange.encode(kind, List.of(name), new byte[0]));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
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
        merge(entries, false);
        log.changedLocally();
    }

    @Override
    public List<LocalCommit> localCommits() {
        List<LocalCommit> commits = new ArrayList<>();
        local.forEach(key -> commits.add(new LocalCommit(key.group(), key.topic(), offsetsOf(key))));
        return commits;
    }

    private Map<Integer, Long> offsetsOf(GroupTopic key) {
        Progress progress = table.find(key);
        return progress == null ? Map.of() : progress.offsets();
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
    public void restore(byte @Nullable [] snapshot) {
        if (snapshot != null) {
            for (String name : TableChange.decode(ByteBuffer.wrap(snapshot)).names()) {
                GroupTopic key = GroupTopic.of(name);
                if (key != null) {
                    local.add(key);
                }
            }
        }
    }

    @Override
    public Snapshot snapshot() {
        return () -> {
            try {
                offsets.persist();
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            }
            return TableChange.encode(0, local.stream().map(GroupTopic::key).toList(), new byte[0]);
        };
    }

    @Override
    public void apply(ByteBuffer record, long offset) {
        if (master) {
            return;
        }
        TableChange change = TableChange.decode(record);
        switch (change.kind()) {
            case DELETE_TOPIC -> change.names().forEach(table::removeTopic);
            case DELETE_GROUP -> change.names().forEach(table::removeGroup);
            default -> merge(ConsumerOffsets.decode(change.document()), change.kind() == REPLACEMENT);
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
            table.enter(key).follow(valid, entries.resets().getOrDefault(name, new TreeMap<>()), local.contains(key));
        });
        offsets.applied();
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        boolean removed = !master && table.removeTopic(topic);
        if (removed) {
            offsets.applied();
        }
        return removed;
    }

    @Override
    public Snapshot export(Path directory) {
        return () -> table.collect(DataVersion.NONE).encode();
    }

    @Override
    public void install(byte[] snapshot, Path directory) {
        local.clear();
        table.clear();
        merge(ConsumerOffsets.decode(ByteBuffer.wrap(snapshot)), true);
    }
}
