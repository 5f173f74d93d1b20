package io.pharos.store;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.tier.TierReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a {@link QueueReader}'s work that concerns messages before the start of the local log. Thread-safe. */
final class TierReads {
    private static final Logger LOG = LoggerFactory.getLogger(TierReads.class);

    private final TierReader tier;

    TierReads(TierReader tier) {
        this.tier = tier;
    }

    TierReader reader() {
        return tier;
    }

    /**
     * Reads from a cursor's offset on, the messages of one block.
     *
     * @param localMin the queue's first local offset
     * @param logStart the start of the local log
     */
    Found read(ReadCursor cursor, long localMin, long logStart) throws IOException {
        QueueKey queue = cursor.request().queue();
        List<MessageRecord> block = tier.read(queue, cursor.next());
        long first =
                block.isEmpty() ? localMin : Math.min(localMin, block.get(0).queueOffset());
        if (first > cursor.next()) {
            tier.requireCovers(logStart);
            // The log had lost these messages before their upload. Pop must not mistake a later one for a leased one.
            cursor.skipTo(first);
            return cursor.result();
        }
        MessageRecord last = block.get(0);
        for (MessageRecord record : block) {
            if (record.queueOffset() >= localMin || cursor.endsBefore(record.size())) {
                break;
            }
            last = record;
            if (!offer(cursor, record)) {
                break;
            }
        }
        tier.expectRead(queue, cursor.next(), last);
        return cursor.result();
    }

    private static boolean offer(ReadCursor cursor, MessageRecord record) {
        TagFilter filter = cursor.request().filter();
        if (!InnerBatch.isBatch(record.sysFlag())) {
            cursor.offerSingle(record, null, filter.equals(TagFilter.ALL));
            return true;
        }
        long end = InnerBatch.endOffset(record);
        long code = tagsCode(record);
        if (code != 0 && !filter.matches(code)) {
            cursor.skipTo(end);
            return true;
        }
        return cursor.offerBatch(record, null, code != 0 || filter.equals(TagFilter.ALL), end);
    }

    private static long tagsCode(MessageRecord record) {
        return MessageProperties.tagsCode(MessageProperties.get(record.properties(), MessageProperties.TAGS));
    }

    /** -1 without such a message, and during an outage: reports of lag and queue ends then still have their offsets. */
    long storeMillis(QueueKey queue, long offset) {
        try {
            MessageRecord record = tier.messageAt(queue, offset);
            return record == null ? -1 : record.storeMillis();
        } catch (IOException outage) {
            LOG.debug("store time not read from tiered storage queue=[{}] offset=[{}]", queue, offset, outage);
            return -1;
        }
    }

    /** The record that has a message. It is shared, and must not be changed. */
    Optional<MessageRecord> recordOf(long physical) {
        try {
            return Optional.ofNullable(tier.recordAt(physical));
        } catch (IOException outage) {
            throw new UncheckedIOException(outage);
        }
    }
}
