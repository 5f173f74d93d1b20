package io.pharos.broker.state.group;

import io.pharos.base.Clock;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.TableChange;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.core.table.TableFile;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The group table and its file. The table is a persistent map, so a change does not copy it. A record holds whole groups,
 * so replaying records over a newer file gives the same table. Thread-safe.
 */
final class GroupState implements StateComponent {
    private final TableFile file;
    private final Clock clock;
    private final Map<String, GroupConfig> byName = new ConcurrentHashMap<>();
    private final Object fileLock = new Object();
    private volatile Version current = new Version(DataVersion.NONE, TreePMap.empty(), TreePMap.empty(), 0);
    private DataVersion written = DataVersion.NONE;

    /** A change. An empty entry of {@code forbidden} lifts all restrictions of its group. */
    record Delta(Map<String, GroupConfig> groups, Map<String, Map<String, Integer>> forbidden, List<String> deleted) {
        static Delta decode(ByteBuffer record) {
            TableChange change = TableChange.read(new Decoder(record), "group", 0);
            GroupTable changed = GroupTable.decode(change.document());
            return new Delta(changed.groups(), changed.forbidden(), change.names());
        }

        byte[] encode() {
            return TableChange.encode(0, deleted, new GroupTable(DataVersion.NONE, groups, forbidden).encode());
        }
    }

    private record Version(
            DataVersion number,
            TreePMap<String, GroupConfig> groups,
            TreePMap<String, Map<String, Integer>> forbidden,
            long weight) {
        GroupTable table() {
            return new GroupTable(number, groups, forbidden);
        }

        Version with(Delta delta, long nowMillis) {
            long added = delta.groups.keySet().stream()
                    .filter(name -> !groups.containsKey(name))
                    .mapToLong(TableQuota::weight)
                    .sum();
            long removed = delta.deleted.stream()
                    .filter(groups::containsKey)
                    .mapToLong(TableQuota::weight)
                    .sum();
            List<String> lifted = delta.forbidden.entrySet().stream()
                    .filter(entry -> entry.getValue().isEmpty())
                    .map(Map.Entry::getKey)
                    .toList();
            return new Version(
                    number.next(nowMillis),
                    groups.plusAll(delta.groups).minusAll(delta.deleted),
                    forbidden.plusAll(delta.forbidden).minusAll(lifted).minusAll(delta.deleted),
                    weight + added - removed);
        }
    }

    GroupState(TableFile file, Clock clock) {
        this.file = file;
        this.clock = clock;
    }

    @Nullable
    GroupConfig find(String group) {
        return byName.get(group);
    }

    GroupTable table() {
        return current.table();
    }

    long weight() {
        return current.weight;
    }

    /** Sets the table that was loaded from the file. */
    void load(GroupTable table) {
        set(table, table.dataVersion());
        synchronized (fileLock) {
            written = table.dataVersion();
        }
    }

    private synchronized void set(GroupTable table, DataVersion number) {
        long weight =
                table.groups().keySet().stream().mapToLong(TableQuota::weight).sum();
        current = new Version(number, TreePMap.from(table.groups()), TreePMap.from(table.forbidden()), weight);
        byName.putAll(table.groups());
        byName.keySet().retainAll(table.groups().keySet());
    }

    /** Replaces the table with another replica's. */
    void replace(GroupTable table) throws IOException {
        set(table, current.number.next(clock.wallMillis()));
        persist();
    }

    /** Changes the table in memory. */
    synchronized void change(Delta delta) {
        current = current.with(delta, clock.wallMillis());
        byName.putAll(delta.groups);
        delta.deleted.forEach(byName::remove);
    }

    /** Changes the file, and then the table. */
    void writeThrough(Delta delta) throws IOException {
        synchronized (fileLock) {
            write(current.with(delta, clock.wallMillis()));
            change(delta);
        }
    }

    private void persist() throws IOException {
        synchronized (fileLock) {
            Version now = current;
            if (now.number.counter() != written.counter()) {
                write(now);
            }
        }
    }

    private void write(Version version) throws IOException {
        file.write(version.table().encode());
        written = version.number;
    }

    @Override
    public String name() {
        return "groups";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.shared(
                "Consumer groups",
                "They stay, without the records of Spring declarations (`pharosDeclared`). A retry policy no longer binds remoting clients;"
                        + " after a second takeover, set its limit again.");
    }

    @Override
    public void restore(byte @Nullable [] snapshot) {
        // The snapshot is subscriptionGroup.json, which was loaded before.
    }

    @Override
    public Snapshot snapshot() {
        return () -> {
            persist();
            return new byte[0];
        };
    }

    @Override
    public void apply(ByteBuffer record, long offset) {
        change(Delta.decode(record));
    }

    @Override
    public Snapshot export(Path directory) {
        return table()::encode;
    }

    @Override
    public void install(byte[] snapshot, Path directory) throws IOException {
        replace(GroupTable.decode(ByteBuffer.wrap(snapshot)));
    }
}
