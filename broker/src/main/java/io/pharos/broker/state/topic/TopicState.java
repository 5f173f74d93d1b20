package io.pharos.broker.state.topic;

import io.pharos.base.Clock;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.TableChange;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.core.table.TableFile;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The topic table and its file. The table is a persistent map, so a change does not copy it. A record holds whole topics,
 * so replaying records over a newer file gives the same table. Thread-safe.
 */
final class TopicState implements StateComponent {
    private final TableFile file;
    private final Clock clock;
    private final TableFile.Writing addSystemTopics;
    private final Consumer<String> listener;
    private final ObjLongConsumer<String> deletions;
    private final Map<String, TopicConfig> byName = new ConcurrentHashMap<>();
    private final Object fileLock = new Object();
    private volatile Version current = new Version(DataVersion.NONE, TreePMap.empty(), TreePMap.empty(), 0);
    private DataVersion written = DataVersion.NONE;

    private record Version(
            DataVersion number,
            TreePMap<String, TopicConfig> topics,
            TreePMap<String, SortedMap<String, String>> others,
            long weight) {
        TopicTable table() {
            return new TopicTable(number, topics, others);
        }

        Version with(TopicTable delta, List<String> deleted, long nowMillis) {
            Map<String, TopicConfig> changed = delta.topics();
            Map<String, SortedMap<String, String>> members = new TreeMap<>();
            delta.others().forEach((topic, named) -> {
                SortedMap<String, String> all = new TreeMap<>(others.getOrDefault(topic, named));
                all.putAll(named);
                members.put(topic, all);
            });
            long added = changed.keySet().stream()
                    .filter(name -> !topics.containsKey(name))
                    .mapToLong(TableQuota::weight)
                    .sum();
            long removed = deleted.stream()
                    .filter(topics::containsKey)
                    .mapToLong(TableQuota::weight)
                    .sum();
            return new Version(
                    number.next(nowMillis),
                    topics.plusAll(changed).minusAll(deleted),
                    others.plusAll(members).minusAll(deleted),
                    weight + added - removed);
        }
    }

    TopicState(
            TableFile file,
            Clock clock,
            TableFile.Writing addSystemTopics,
            Consumer<String> listener,
            ObjLongConsumer<String> deletions) {
        this.file = file;
        this.clock = clock;
        this.addSystemTopics = addSystemTopics;
        this.listener = listener;
        this.deletions = deletions;
    }

    static byte[] record(Map<String, TopicConfig> changed, List<String> deleted) {
        return TableChange.encode(0, deleted, deltaOf(changed).encode());
    }

    /** The record that sets members which {@link TopicConfig} lacks. */
    static byte[] record(TopicConfig topic, Map<String, String> members) {
        TopicTable delta = new TopicTable(
                DataVersion.NONE,
                new TreeMap<>(Map.of(topic.name(), topic)),
                new TreeMap<>(Map.of(topic.name(), new TreeMap<>(members))));
        return TableChange.encode(0, List.of(), delta.encode());
    }

    private static TopicTable deltaOf(Map<String, TopicConfig> changed) {
        return new TopicTable(DataVersion.NONE, new TreeMap<>(changed), new TreeMap<>());
    }

    @Nullable
    TopicConfig find(String topic) {
        return byName.get(topic);
    }

    TopicTable table() {
        return current.table();
    }

    long weight() {
        return current.weight;
    }

    /** Sets the table that was loaded from the file. */
    void load(TopicTable table) {
        set(table, table.dataVersion());
        synchronized (fileLock) {
            written = table.dataVersion();
        }
    }

    private synchronized void set(TopicTable table, DataVersion number) {
        long weight =
                table.topics().keySet().stream().mapToLong(TableQuota::weight).sum();
        current = new Version(number, TreePMap.fromSortedMap(table.topics()), TreePMap.from(table.others()), weight);
        byName.putAll(table.topics());
        byName.keySet().retainAll(table.topics().keySet());
    }

    /** Replaces the table with another replica's. */
    void replace(TopicTable table) throws IOException {
        Version before = current;
        set(table, before.number.next(clock.wallMillis()));
        addSystemTopics.run();
        persist();
        Version after = current;
        after.topics.forEach((name, topic) -> {
            if (!topic.equals(before.topics.get(name))) {
                listener.accept(name);
            }
        });
        before.topics.keySet().stream()
                .filter(name -> !after.topics.containsKey(name))
                .forEach(listener);
    }

    /** Changes the table in memory. */
    private void change(TopicTable delta, List<String> deleted) {
        Map<String, TopicConfig> changed = delta.topics();
        synchronized (this) {
            current = current.with(delta, deleted, clock.wallMillis());
            byName.putAll(changed);
            deleted.forEach(byName::remove);
        }
        changed.keySet().forEach(listener);
        deleted.forEach(listener);
    }

    /** Changes the file, and then the table. */
    void writeThrough(Map<String, TopicConfig> changed, List<String> deleted) throws IOException {
        TopicTable delta = deltaOf(changed);
        synchronized (fileLock) {
            write(current.with(delta, deleted, clock.wallMillis()));
            change(delta, deleted);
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
        return "topics";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.shared(
                "Topics",
                "They stay, without the records of Spring declarations (`pharosDeclared`). The command gives each topic without a type the type MIXED, or the proxy would refuse FIFO, timed and transactional messages.");
    }

    @Override
    public void restore(byte @Nullable [] snapshot) {
        // The snapshot is topics.json, which was loaded before.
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
        TableChange change = read(record);
        change(TopicTable.decode(change.document()), change.names());
        change.names().forEach(topic -> deletions.accept(topic, offset));
    }

    @Override
    public List<String> deletedTopics(ByteBuffer record) {
        return read(record).names();
    }

    private static TableChange read(ByteBuffer record) {
        return TableChange.read(new Decoder(record), "topic", 0);
    }

    @Override
    public Snapshot export(Path directory) {
        return table()::encode;
    }

    @Override
    public void install(byte[] snapshot, Path directory) throws IOException {
        replace(TopicTable.decode(ByteBuffer.wrap(snapshot)));
    }
}
