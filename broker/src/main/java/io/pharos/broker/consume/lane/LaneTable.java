package io.pharos.broker.consume.lane;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The periods of all lanes, by base group and topic. Replicated state. Thread-safe. */
public final class LaneTable implements EncodedComponent {
    private static final int FEATURE_LEVEL = 6;
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("lanes", 1);
    private static final int PUT = 1;
    private static final int FORGET = 2;

    private volatile Map<GroupInTopic, Ownership> table = new ConcurrentHashMap<>();

    record GroupInTopic(String group, String topic) {}

    /** The record that adds or replaces a period. */
    static byte[] put(Ownership owners, Period period) {
        Encoder out = new Encoder().int8(PUT).text(owners.base()).text(owners.topic());
        period.write(out);
        return out.toBytes();
    }

    /** The record that removes all periods of a base group in a topic. */
    static byte[] forget(Ownership owners) {
        return new Encoder()
                .int8(FORGET)
                .text(owners.base())
                .text(owners.topic())
                .toBytes();
    }

    Ownership of(String base, String topic) {
        Ownership known = table.get(new GroupInTopic(base, topic));
        return known == null ? new Ownership(base, topic, List.of()) : known;
    }

    boolean isEmpty() {
        return table.isEmpty();
    }

    List<Ownership> all() {
        return List.copyOf(table.values());
    }

    /** The topics in which a lane may still be owed messages. */
    List<Ownership> unsettled(String lane) {
        return table.values().stream()
                .filter(owners -> owners.unsettled(lane) != null)
                .toList();
    }

    /** The lanes that may still be owed messages, in order. */
    public List<String> unsettledLanes() {
        return table.values().stream()
                .flatMap(Ownership::active)
                .filter(Period::isUnsettled)
                .map(Period::lane)
                .distinct()
                .sorted()
                .toList();
    }

    long entries() {
        return table.values().stream()
                .flatMap(owners -> owners.periods().stream())
                .mapToLong(Period::entries)
                .sum();
    }

    @Override
    public String name() {
        return "lanes";
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends(
                "Lanes",
                "The command deletes them, which hands their messages back. A lane that is left becomes an ordinary group.");
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        int kind = in.kind("lane", PUT, FORGET);
        GroupInTopic key = new GroupInTopic(in.text(), in.text());
        Ownership next = kind == PUT ? of(key.group, key.topic).with(Period.read(in), offset) : null;
        if (next == null || next.periods().isEmpty()) {
            table.remove(key);
        } else {
            table.put(key, next);
        }
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        return table.keySet().removeIf(key -> key.topic.equals(topic));
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT;
    }

    @Override
    public void load(@Nullable Decoder in) {
        Map<GroupInTopic, Ownership> restored = new ConcurrentHashMap<>();
        if (in != null) {
            in.list(() -> new Ownership(in.text(), in.text(), in.list(() -> Period.read(in))))
                    .forEach(owners -> restored.put(new GroupInTopic(owners.base(), owners.topic()), owners));
        }
        table = restored;
    }

    @Override
    public Snapshot snapshot() {
        List<Ownership> captured = table.values().stream()
                .sorted(Comparator.comparing(Ownership::base).thenComparing(Ownership::topic))
                .toList();
        return FORMAT.snapshot(out -> out.list(
                captured,
                owners -> out.text(owners.base())
                        .text(owners.topic())
                        .list(owners.periods(), period -> period.write(out))));
    }
}
