package io.pharos.broker.state.offset;

import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes changes to the offset file and its journal, for a program that opens {@link Offsets} without a broker. */
record FileOnlyOffsetLog(Offsets offsets, ProgressTable table, OffsetFile file) implements OffsetLog {
    @Override
    public boolean isMaster() {
        return true;
    }

    @Override
    public void logHistory(String line) {}

    @Override
    public boolean hasUnloggedHistory() {
        return false;
    }

    @Override
    public boolean offer(List<GroupTopic> keys) {
        return keys.isEmpty() || file.append(table.collect(keys, DataVersion.NONE));
    }

    @Override
    public void commit(ConsumerOffsets entries, Runnable change) throws IOException {
        ConsumerOffsets current = table.collect(file.nextVersion());
        SortedMap<String, SortedMap<Integer, Long>> all = new TreeMap<>(current.offsets());
        SortedMap<String, SortedMap<Integer, Long>> resets = new TreeMap<>(current.resets());
        all.putAll(entries.offsets());
        resets.keySet().removeAll(entries.offsets().keySet());
        resets.putAll(entries.resets());
        file.write(new ConsumerOffsets(current.dataVersion(), all, resets));
        change.run();
    }

    @Override
    public void commitDeletion(int kind, String name, Runnable change) {
        change.run();
        offsets.persist();
    }

    @Override
    public boolean committedOnSlave(GroupTopic key) {
        return false;
    }
}
