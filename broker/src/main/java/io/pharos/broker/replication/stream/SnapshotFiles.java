package io.pharos.broker.replication.stream;

import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.replication.FetchSnapshot;
import io.pharos.protocol.internal.replication.Wire;
import io.pharos.store.replica.LogBase;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The directory in which a snapshot for a slave is put together, or received. */
final class SnapshotFiles {
    /** Holds a {@link Base}. The components' files have no dot at the start. */
    static final String BASE = ".base";

    private SnapshotFiles() {}

    /** What a slave needs besides the components' state. */
    record Base(LogBase log, Map<String, Long> deletedTopics) {
        byte[] encode() {
            return Wire.encode(this, Base::write);
        }

        private void write(DataOutput out) throws IOException {
            out.writeLong(log.start());
            Wire.writeList(log.emptyQueues().entrySet(), out, (topic, to) -> {
                to.writeUTF(topic.getKey());
                Wire.writeList(topic.getValue().entrySet(), to, (queue, sink) -> {
                    sink.writeInt(queue.getKey());
                    sink.writeLong(queue.getValue());
                });
            });
            Wire.writeList(
                    deletedTopics.entrySet(),
                    out,
                    (topic, to) -> BinaryMapper.write(new FetchSnapshot.Entry(topic.getKey(), topic.getValue()), to));
        }

        static Base decode(byte[] bytes) {
            return Wire.decode("snapshot base", ByteBuffer.wrap(bytes), in -> {
                long start = in.readLong();
                Map<String, Map<Integer, Long>> empty = toMap(Wire.readList(
                        in,
                        topic -> Map.entry(
                                topic.readUTF(),
                                toMap(Wire.readList(topic, queue -> Map.entry(queue.readInt(), queue.readLong()))))));
                return new Base(
                        new LogBase(start, empty),
                        toMap(Wire.readList(in, topic -> Map.entry(topic.readUTF(), topic.readLong()))));
            });
        }

        private static <K, V> Map<K, V> toMap(List<Map.Entry<K, V>> entries) {
            return entries.stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, last) -> last));
        }
    }

    static boolean isFileName(String name) {
        return name.equals(BASE) || name.matches("\\w[\\w.-]{0,200}");
    }

    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
