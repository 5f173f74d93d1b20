package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** One byte of a message's body changes on a replica's disk. A read finds it, and the replica repairs itself. */
enum CorruptByte implements Fault {
    CORRUPT_RUNNING_REPLICA,
    /** The record is recent, so recovery is likely to read it. */
    CORRUPT_KILLED_REPLICA;

    @Override
    public void run(Scene scene) throws IOException {
        Machine victim = scene.victim();
        Inspector inspector = scene.cluster().inspector;
        List<MessageRecord> records = new ArrayList<>(Inspector.eventually("the records")
                .until(() -> inspector.records(victim.address(), Inspector.TOPIC), all -> !all.isEmpty()));
        records.sort(Comparator.comparingLong(MessageRecord::physicalOffset));
        double age = this == CORRUPT_KILLED_REPLICA ? 0 : scene.random().nextDouble();
        MessageRecord record = records.get((int) ((1 - age) * (records.size() - 1)));
        String body = ISO_8859_1.decode(record.body()).toString();
        long offset = record.physicalOffset()
                + ISO_8859_1.decode(record.bytes()).toString().indexOf(body);
        int position = (int) (offset % Cluster.SEGMENT_BYTES);
        Path segment = victim.broker().directory.resolve("commitlog/%020d".formatted(offset - position));

        if (this == CORRUPT_KILLED_REPLICA) {
            victim.broker().process().kill();
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(position);
            file.write('#');
        }
        if (this == CORRUPT_KILLED_REPLICA) {
            victim.broker().restart();
        }

        List<MessageRecord> read = Inspector.eventually("a read of the corrupt record")
                .until(() -> read(inspector.broker(victim.address()), record), batch -> true);
        assertThat(read)
                .map(found -> ISO_8859_1.decode(found.body()).toString())
                .containsExactly(body);
        Inspector.eventually("the repaired byte").until(() -> Files.readAllBytes(segment)[position] == body.charAt(0));
    }

    private static List<MessageRecord> read(BrokerClient broker, MessageRecord record) {
        long offset = record.queueOffset();
        // A replica that has truncated its log must first copy the record again.
        if (broker.ranges(Inspector.TOPIC, Inspector.QUEUES)
                        .get(record.queueId())
                        .max()
                <= offset) {
            throw new IllegalStateException("the queue ends before offset " + offset);
        }
        return new QueueCursor(broker, Inspector.TOPIC, record.queueId(), offset, offset + 1).next();
    }
}
