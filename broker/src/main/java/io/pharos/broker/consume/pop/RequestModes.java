package io.pharos.broker.consume.pop;

import io.pharos.base.FileOps;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.core.table.TableFile;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Whether groups pull or pop. Apache RocketMQ's {@code messageRequestMode.json} is kept as a copy. Thread-safe. */
public final class RequestModes implements EncodedComponent {
    private static final int MAX_ENTRIES = 50_000;
    private static final byte SET = 1;
    private static final byte DELETE_GROUP = 2;

    private final Map<GroupTopic, SetRequestMode> modes = new ConcurrentHashMap<>();
    private final StateWriter writer;
    private final TableFile file;
    private final Function<String, @Nullable GroupConfig> groups;

    public RequestModes(Path path, FileOps files, StateWriter writer, Function<String, @Nullable GroupConfig> groups) {
        this.groups = groups;
        this.writer = writer;
        file = new TableFile(path, GetAllRequestModes::decodeTable, files);
    }

    /** A lane without a mode of its own has that of its base group. */
    public @Nullable SetRequestMode find(String group, String topic) {
        SetRequestMode own = modes.get(new GroupTopic(group, topic));
        LaneSettings lane = LaneSettings.of(groups.apply(group));
        return own != null || lane == null ? own : modes.get(new GroupTopic(lane.base(), topic));
    }

    /** Gives a group those modes of another one that it lacks. */
    public CompletableFuture<?> copy(String from, String to) {
        return CompletableFuture.allOf(List.copyOf(modes.values()).stream()
                .filter(mode -> mode.group().equals(from) && !modes.containsKey(new GroupTopic(to, mode.topic())))
                .map(mode -> set(new SetRequestMode(mode.topic(), to, mode.pop(), mode.sharedConsumers())))
                .toArray(CompletableFuture<?>[]::new));
    }

    byte[] encode() {
        return GetAllRequestModes.encodeTable(modes.values());
    }

    CompletableFuture<?> set(SetRequestMode mode) {
        if (modes.size() >= MAX_ENTRIES && !modes.containsKey(new GroupTopic(mode.group(), mode.topic()))) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "this broker stores at most " + MAX_ENTRIES + " request modes; use defaultMessageRequestMode");
        }
        return commit(SET, mode.body());
    }

    public CompletableFuture<?> deleteGroup(String group) {
        return modes.keySet().stream().anyMatch(key -> key.group().equals(group))
                ? commit(DELETE_GROUP, StandardCharsets.UTF_8.encode(group))
                : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<?> commit(byte kind, ByteBuffer content) {
        byte[] change = new Encoder().int8(kind).raw(Json.bytes(content)).toBytes();
        return CompletableFuture.completedFuture(change)
                .thenCompose(bytes -> writer.commit(this, bytes))
                .exceptionally(failure -> {
                    throw new RequestFailed(
                            ResponseCode.SERVICE_NOT_AVAILABLE,
                            "the request mode was not stored: " + failure.getMessage());
                });
    }

    @Override
    public String name() {
        return "modes";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.shared("Request modes", "They stay.");
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        if (in.kind("request mode", SET, DELETE_GROUP) == SET) {
            put(SetRequestMode.decode(in.rest()));
        } else {
            String group = StandardCharsets.UTF_8.decode(in.rest()).toString();
            modes.keySet().removeIf(key -> key.group().equals(group));
        }
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        return modes.keySet().removeIf(key -> key.topic().equals(topic));
    }

    @Override
    public SnapshotFormat format() {
        return SnapshotFormat.unversioned("request modes");
    }

    @Override
    public void load(@Nullable Decoder in) throws IOException {
        ByteBuffer table = in != null
                ? in.rest()
                : file.load("to start without request modes")
                        .map(ByteBuffer::wrap)
                        .orElse(null);
        modes.clear();
        if (table != null) {
            GetAllRequestModes.decodeTable(table).forEach(this::put);
        }
    }

    @Override
    public Snapshot snapshot() {
        byte[] table = encode();
        boolean empty = modes.isEmpty();
        return new Snapshot() {
            @Override
            public byte[] encode() {
                return table;
            }

            @Override
            public void stored() throws IOException {
                if (!empty || Files.exists(file.path())) {
                    file.write(table);
                }
            }
        };
    }

    private void put(SetRequestMode mode) {
        modes.put(new GroupTopic(mode.group(), mode.topic()), mode);
    }
}
