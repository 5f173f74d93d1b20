package io.pharos.broker.consume.order;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.Slots;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cuts of each topic, the oldest first. Replicated state. Thread-safe. */
public final class CutTable implements EncodedComponent {
    /** A group that is further behind reads the oldest messages without waiting. */
    private static final int MAX_CUTS = 256;

    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("slots", 1);
    private static final int PUT = 1;
    private static final int RELEASE = 2;

    private volatile Map<String, List<Cut>> table = new ConcurrentHashMap<>();

    /** The record that adds a cut, or replaces the latest one. */
    static byte[] put(String topic, Cut cut) {
        return new Encoder().int8(PUT).text(topic).text(encode(cut)).toBytes();
    }

    /** The record that releases a broker group in all cuts of a topic. */
    static byte[] release(String topic, String broker) {
        return new Encoder().int8(RELEASE).text(topic).text(broker).toBytes();
    }

    private static String encode(Cut cut) {
        return new String(JsonMapper.SORTED.encode(cut), UTF_8);
    }

    private static Cut decode(String json) {
        return JsonMapper.STRICT.decode("cut", UTF_8.encode(json), Cut.class);
    }

    List<Cut> of(String topic) {
        return table.getOrDefault(topic, List.of());
    }

    Cut latest(String topic) {
        List<Cut> cuts = of(topic);
        return cuts.isEmpty() ? Cut.NONE : cuts.getLast();
    }

    /** The formulas that the moves of a topic have recorded. */
    Set<GetSlots.Placement> formulasOf(String topic) {
        return of(topic).stream()
                .flatMap(cut -> Stream.ofNullable(cut.move().formulas()).flatMap(List::stream))
                .collect(Collectors.toSet());
    }

    /** The version of the last move that had brought keys to a queue before an offset; 0 for none. It grows along a key's way. */
    long versionAt(String topic, int queueId, long offset) {
        long version = 0;
        for (Cut cut : of(topic)) {
            if (cut.phase() != GetSlots.Phase.CUT && offset >= cut.endOf(queueId) && cut.isTarget(queueId)) {
                version = cut.version();
            }
        }
        return version;
    }

    Set<String> topics() {
        return table.keySet();
    }

    long bytes() {
        return table.values().stream()
                .flatMap(List::stream)
                .mapToLong(Cut::bytes)
                .sum();
    }

    @Override
    public String name() {
        return "slots";
    }

    @Override
    public int featureLevel() {
        return Slots.FEATURE_LEVEL;
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends(
                "Slots and the progress of moves (`moveProgress`)",
                "The command ends the slots. Keys follow the route without order, and the proxy places them by its own formula.");
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        int kind = in.kind("slots", PUT, RELEASE);
        String topic = in.text();
        String value = in.text();
        if (kind == RELEASE) {
            table.computeIfPresent(
                    topic,
                    (same, cuts) ->
                            cuts.stream().map(cut -> cut.releasing(value)).toList());
            return;
        }
        Cut next = decode(value);
        if (next.version() >= latest(topic).version()) {
            List<Cut> cuts = Stream.concat(
                            of(topic).stream()
                                    .filter(cut -> cut.version() < next.version())
                                    .map(cut -> cut.settled(next.ends())),
                            Stream.of(next))
                    .toList();
            table.put(topic, List.copyOf(cuts.subList(Math.max(0, cuts.size() - MAX_CUTS), cuts.size())));
        }
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        return table.remove(topic) != null;
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT;
    }

    @Override
    public void load(@Nullable Decoder in) {
        Map<String, List<Cut>> restored = new ConcurrentHashMap<>();
        if (in != null) {
            in.list(() -> Map.entry(in.text(), in.list(() -> decode(in.text()))))
                    .forEach(topic -> restored.put(topic.getKey(), topic.getValue()));
        }
        table = restored;
    }

    @Override
    public Snapshot snapshot() {
        Map<String, List<Cut>> captured = new TreeMap<>(table);
        return FORMAT.snapshot(out -> out.list(
                captured.entrySet(),
                topic -> out.text(topic.getKey()).list(topic.getValue(), cut -> out.text(encode(cut)))));
    }
}
