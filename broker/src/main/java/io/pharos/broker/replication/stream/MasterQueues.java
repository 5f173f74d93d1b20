package io.pharos.broker.replication.stream;

import io.pharos.protocol.internal.replication.Wire;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.replica.ReplicaLog;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queues that a master had after a record of its log. Any other queue that a slave builds from the log up to there belongs to a topic that was deleted on Apache RocketMQ.
 *
 * <p>A slave or standby that is added after a migration copies the messages of topics that Apache RocketMQ has deleted,
 * and removes them from its queues when its first copy is complete.
 *
 * @param record the record's log offset; negative if the master knew none
 * @param checksum of the record's header. After a change of master, the slave may get another log, to which the list does not apply
 */
record MasterQueues(long record, long checksum, Set<QueueKey> queues) {
    /** Its name in a snapshot. */
    static final String FILE = "master-queues";

    static final MasterQueues UNKNOWN = new MasterQueues(-1, 0, Set.of());

    private static final Logger LOG = LoggerFactory.getLogger(MasterQueues.class);

    /** Covers the size, the body's checksum, the offsets and the time of birth. No record is shorter. */
    private static final int HEADER_BYTES = 64;

    static MasterQueues of(ReplicaLog log) throws IOException {
        long record = log.lastRecord();
        if (record < log.start()) {
            return UNKNOWN;
        }
        if (record >= log.stored()) {
            log.flush();
        }
        return new MasterQueues(record, checksumAt(log, record), log.queues());
    }

    private static long checksumAt(ReplicaLog log, long record) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        log.read(record, header);
        return checksumOf(header.flip());
    }

    private static long checksumOf(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    /** Empties a slave's other queues. Returns false if its log has not reached the record yet. */
    boolean tryApplyTo(ReplicaLog log) throws IOException {
        if (log.confirmed() <= record) {
            return false;
        }
        if (record >= log.start() && checksumAt(log, record) == checksum) {
            Set<QueueKey> others = new HashSet<>(log.queues());
            others.removeAll(queues);
            clear(log, others, record + 1);
        }
        return true;
    }

    /** Empties the queues that the master lacked at an offset of the log. */
    static void clear(ReplicaLog log, Set<QueueKey> names, long before) throws IOException {
        List<QueueKey> cleared = log.clearQueues(names, before);
        if (!cleared.isEmpty()) {
            LOG.info(
                    "emptied the queues of topics that were deleted on the master count=[{}] first=[{}]",
                    cleared.size(),
                    cleared.get(0));
        }
    }

    /** Ends with a checksum, because one wrong byte in a name would empty a queue that is in use. */
    byte[] encode() {
        byte[] content = Wire.encode(this, MasterQueues::write);
        return ByteBuffer.allocate(content.length + Long.BYTES)
                .put(content)
                .putLong(checksumOf(ByteBuffer.wrap(content)))
                .array();
    }

    private void write(DataOutput out) throws IOException {
        out.writeLong(record);
        out.writeLong(checksum);
        Wire.writeList(queues, out, (queue, to) -> {
            to.writeUTF(queue.topic());
            to.writeInt(queue.queueId());
        });
    }

    /** A corrupt file gives a list that empties nothing. */
    static MasterQueues decode(byte[] bytes) {
        int length = bytes.length - Long.BYTES;
        if (length < 0
                || checksumOf(ByteBuffer.wrap(bytes, 0, length))
                        != ByteBuffer.wrap(bytes).getLong(length)) {
            LOG.error(
                    "queue list is corrupt, so queues of deleted topics may remain; start this slave with an empty directory");
            return UNKNOWN;
        }
        return Wire.decode(
                "the master's queues",
                ByteBuffer.wrap(bytes, 0, length),
                in -> new MasterQueues(
                        in.readLong(),
                        in.readLong(),
                        new HashSet<>(Wire.readList(in, queue -> new QueueKey(queue.readUTF(), queue.readInt())))));
    }
}
