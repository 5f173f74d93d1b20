package io.pharos.broker.send.delay;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.core.table.TableFile;
import io.pharos.protocol.broker.DelayOffsets;
import io.pharos.protocol.route.DataVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The delivery offset of each delay level, in Apache RocketMQ's {@code delayOffset.json}. Thread-safe; blocks on disk
 * I/O.
 */
final class DelayProgress {
    private final TableFile file;
    private final Clock clock;
    private DelayOffsets stored;

    private DelayProgress(TableFile file, Clock clock, DelayOffsets stored) {
        this.file = file;
        this.clock = clock;
        this.stored = stored;
    }

    /**
     * Loads the file.
     *
     * @throws IOException if files exist but none is readable, because every delayed message would be redelivered
     */
    static DelayProgress open(Path path, FileOps files, Clock clock) throws IOException {
        TableFile file = new TableFile(path, DelayOffsets::decode, files);
        DelayOffsets stored = file.load("to have all delayed messages that are still in the store delivered once more")
                .map(content -> DelayOffsets.decode(ByteBuffer.wrap(content)))
                .orElse(new DelayOffsets(DataVersion.NONE, new TreeMap<>()));
        return new DelayProgress(file, clock, stored);
    }

    /** The offset of a level's next message; 0 when none was delivered yet. */
    synchronized long of(int level) {
        return stored.offsets().getOrDefault(level, 0L);
    }

    /** Stores the offsets of levels if they have changed. */
    synchronized void write(Map<Integer, Long> offsets) throws IOException {
        SortedMap<Integer, Long> changed = new TreeMap<>(stored.offsets());
        changed.putAll(offsets);
        if (changed.equals(stored.offsets())) {
            return;
        }
        DelayOffsets next = new DelayOffsets(stored.dataVersion().next(clock.wallMillis()), changed);
        file.write(next.encode());
        stored = next;
    }
}
