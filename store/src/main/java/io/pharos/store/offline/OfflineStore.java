package io.pharos.store.offline;

import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the files of a store that is not open, without recovery and without changing any. Not thread-safe. */
public final class OfflineStore {
    private static final int QUEUE_ENTRY_BYTES = 20;
    private static final int ENTRIES_PER_READ = 4_096;

    private final Path root;
    private final NavigableMap<Long, Path> commitLog;

    /** Lists the commit log's segments. Missing directories count as empty. */
    public OfflineStore(Path root, Path commitLog) throws IOException {
        this.root = root;
        this.commitLog = numbered(commitLog);
    }

    /** Receives the items of a scan. */
    @FunctionalInterface
    public interface Visitor<T> {
        /** Returns whether the scan continues. */
        boolean visit(T item) throws IOException;
    }

    /** The store's root directory. */
    public Path root() {
        return root;
    }

    /** The topics that have consume queues and start with a prefix. */
    public List<String> topics(String prefix) throws IOException {
        return children(root.resolve("consumequeue")).stream()
                .filter(name -> name.startsWith(prefix))
                .toList();
    }

    /**
     * Visits the messages of a topic that the commit log still has.
     *
     * @param firstOffset gives the queue offset to start at, by queue id
     */
    public void scan(String topic, IntToLongFunction firstOffset, Visitor<MessageRecord> visitor) throws IOException {
        for (Map.Entry<Long, Path> queue :
                numbered(root.resolve("consumequeue").resolve(topic)).entrySet()) {
            long from = firstOffset.applyAsLong(queue.getKey().intValue()) * QUEUE_ENTRY_BYTES;
            scanEntries(queue.getValue(), QUEUE_ENTRY_BYTES, from, entry -> {
                MessageRecord record = recordAt(entry.getLong(0), entry.getInt(Long.BYTES));
                return record == null || visitor.visit(record);
            });
        }
    }

    /** Visits the fixed-size entries of a directory of segments, from a byte offset. An all-zero entry ends a segment. */
    public static void scanEntries(Path directory, int entryBytes, long from, Visitor<ByteBuffer> visitor)
            throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(entryBytes);
        for (Map.Entry<Long, Path> segment : numbered(directory).entrySet()) {
            ByteBuffer block = ByteBuffer.allocate(0);
            for (long position = Math.max(0, from - segment.getKey()); ; position += entryBytes) {
                if (!block.hasRemaining()) {
                    block = read(segment.getValue(), position, entryBytes * ENTRIES_PER_READ);
                }
                ByteBuffer entry = block.remaining() < entryBytes ? zeros : block.slice(block.position(), entryBytes);
                if (entry.equals(zeros)) {
                    break;
                }
                if (!visitor.visit(entry)) {
                    return;
                }
                block.position(block.position() + entryBytes);
            }
        }
    }

    /** The record of a size at a physical offset; null when it was deleted or is corrupt. */
    public @Nullable MessageRecord recordAt(long physicalOffset, int size) throws IOException {
        Map.Entry<Long, Path> segment = commitLog.floorEntry(physicalOffset);
        if (segment == null || size <= 0) {
            return null;
        }
        long position = physicalOffset - segment.getKey();
        // Both sizes must agree before either decides an allocation.
        ByteBuffer prefix = read(segment.getValue(), position, Integer.BYTES);
        if (prefix.remaining() < Integer.BYTES || prefix.getInt(0) != size) {
            return null;
        }
        ByteBuffer bytes = read(segment.getValue(), position, size);
        return MessageRecord.at(bytes, 0, bytes.limit());
    }

    private static ByteBuffer read(Path file, long position, int maxBytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return position >= channel.size()
                    ? ByteBuffer.allocate(0)
                    : ByteBuffer.wrap(
                            Channels.newInputStream(channel.position(position)).readNBytes(maxBytes));
        }
    }

    private static NavigableMap<Long, Path> numbered(Path directory) throws IOException {
        NavigableMap<Long, Path> numbered = new TreeMap<>();
        for (String name : children(directory)) {
            if (name.matches("0*[0-9]{1,18}")) {
                numbered.put(Long.parseLong(name), directory.resolve(name));
            }
        }
        return numbered;
    }

    /** The names in a directory, sorted; empty when it does not exist. */
    public static List<String> children(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> String.valueOf(path.getFileName()))
                    .sorted()
                    .toList();
        }
    }
}
