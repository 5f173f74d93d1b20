package io.pharos.broker.retention.tier;

import io.pharos.protocol.internal.replication.Wire;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * What a backup has besides the snapshots of the state components.
 *
 * @param offset of the log, at which the state was captured
 * @param queueEnds each queue's next offset there, by topic and queue id
 */
record BackupManifest(
        String cluster, String brokerName, long offset, long millis, Map<String, Map<Integer, Long>> queueEnds) {
    /** The components' files have no dot at the start. */
    static final String FILE = ".manifest";

    private static final int VERSION = 1;

    void writeTo(Path directory) throws IOException {
        Files.write(directory.resolve(FILE), Wire.encode(this, BackupManifest::write));
    }

    private void write(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeUTF(cluster);
        out.writeUTF(brokerName);
        out.writeLong(offset);
        out.writeLong(millis);
        Wire.writeList(queueEnds.entrySet(), out, (topic, to) -> {
            to.writeUTF(topic.getKey());
            Wire.writeList(topic.getValue().entrySet(), to, (queue, sink) -> {
                sink.writeInt(queue.getKey());
                sink.writeLong(queue.getValue());
            });
        });
    }

    static BackupManifest readFrom(Path directory) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(directory.resolve(FILE))));
        int version = in.readByte();
        if (version != VERSION) {
            throw new IOException("the backup has format version " + version + "; restore it with a newer build");
        }
        BackupManifest manifest =
                new BackupManifest(in.readUTF(), in.readUTF(), in.readLong(), in.readLong(), new HashMap<>());
        for (int topics = in.readInt(); topics > 0; topics--) {
            Map<Integer, Long> ends = new HashMap<>();
            manifest.queueEnds.put(in.readUTF(), ends);
            for (int queues = in.readInt(); queues > 0; queues--) {
                ends.put(in.readInt(), in.readLong());
            }
        }
        return manifest;
    }
}
