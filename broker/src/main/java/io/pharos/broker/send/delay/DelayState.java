package io.pharos.broker.send.delay;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.broker.DelayOffsets;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delay progress as the commit log determines it. A delivered message names its level and queue offset, so delivery and
 * progress are one record. Skipped messages get a state record: level (4 bytes), next offset (8).
 */
final class DelayState implements StateComponent {
    private static final int OFFSET_BITS = 44;

    private final List<DelayLevel> levels;
    private final DelayProgress file;
    private final StateWriter writer;

    DelayState(List<DelayLevel> levels, DelayProgress file, StateWriter writer) {
        this.levels = levels;
        this.file = file;
        this.writer = writer;
    }

    static SortedMap<Integer, Long> offsetsOf(List<DelayLevel> levels) {
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        levels.forEach(level -> offsets.put(level.number, level.offset()));
        return offsets;
    }

    /** Appends the message that has waited at an offset of its level. */
    void deliver(DelayLevel level, long queueOffset, Message message) {
        long mark = Origin.DELAY.mark((long) level.number << OFFSET_BITS | queueOffset);
        var unused = writer.append(
                new Message(
                        message.topic(),
                        message.queueId(),
                        message.flag(),
                        message.sysFlag(),
                        message.bornMillis(),
                        message.bornHost(),
                        message.reconsumeTimes(),
                        mark,
                        message.properties(),
                        message.body()),
                false);
    }

    /** Drops a level's messages before an offset. */
    CompletableFuture<?> skipTo(DelayLevel level, long offset) {
        return writer.commit(
                this, new Encoder().int32(level.number).int64(offset).toBytes());
    }

    @Override
    public String name() {
        return "delays";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.shared("Delayed messages, and retries of pull consumers", "They are delivered.");
    }

    @Override
    public void restore(byte @Nullable [] snapshot) {
        // The snapshot is delayOffset.json, which was loaded with the levels.
    }

    @Override
    public Snapshot snapshot() {
        SortedMap<Integer, Long> offsets = offsetsOf(levels);
        return () -> {
            file.write(offsets);
            return new byte[0];
        };
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        advance(in.int32(), in.int64());
    }

    @Override
    public boolean observe(MessageRecord record, String topic) {
        long source = Origin.DELAY.source(record.preparedOffset());
        // A delivered message that is sent back for a retry keeps its mark, which is then older than the progress.
        if (source >= 0) {
            advance((int) (source >>> OFFSET_BITS), (source & ((1L << OFFSET_BITS) - 1)) + 1);
        }
        return source >= 0;
    }

    private void advance(int level, long next) {
        if (level >= 1 && level <= levels.size()) {
            levels.get(level - 1).advanceTo(next);
        }
    }

    @Override
    public Snapshot export(Path directory) {
        return new DelayOffsets(DataVersion.NONE, offsetsOf(levels))::encode;
    }

    @Override
    public void install(byte[] snapshot, Path directory) throws IOException {
        adopt(DelayOffsets.decode(ByteBuffer.wrap(snapshot)));
    }

    void adopt(DelayOffsets offsets) throws IOException {
        levels.forEach(level -> level.resetTo(offsets.offsets().getOrDefault(level.number, 0L)));
        file.write(offsetsOf(levels));
    }
}
