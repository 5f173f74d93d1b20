package io.pharos.store;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.queue.QueueKey;
import io.pharos.store.internal.queue.RecordFilter;
import io.pharos.store.internal.tier.TierReader;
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
     * Fills a result from its next offset on, with messages of one block.
     *
     * @param localMin the queue's first local offset
     * @param logStart the start of the local log
     */
    Found read(
            QueueKey queue, Found found, long localMin, long logStart, int maxMessages, int maxBytes, TagFilter filter)
            throws IOException {
        RecordFilter byRecord = filter instanceof RecordFilter records ? records : null;
        List<MessageRecord> block = tier.read(queue, found.next());
        long first =
                block.isEmpty() ? localMin : Math.min(localMin, block.get(0).queueOffset());
        if (first > found.next()) {
            tier.requireCovers(logStart);
            // The log had lost these messages before their upload. Pop must not mistake a later one for a leased one.
            return found.as(Found.Status.NO_MATCHED_MESSAGE, first);
        }
        MessageRecord last = block.get(0);
        for (MessageRecord record : block) {
            boolean full = found.messages() > 0
                    && (found.messages() >= maxMessages || found.bytes() + record.size() > maxBytes);
            if (full
                    || record.queueOffset() >= localMin
                    || (record.queueOffset() > first && byRecord != null && byRecord.isOutOfTime())) {
                break;
            }
            last = record;
            if ((filter == TagFilter.ALL || filter.matches(tagsCode(record)))
                    && (byRecord == null || byRecord.accepts(record))) {
                found.add(record);
            }
        }

        long next = last.queueOffset() + 1;
        tier.expectRead(queue, next, last);
        return found.as(found.messages() > 0 ? Found.Status.FOUND : Found.Status.NO_MATCHED_MESSAGE, next);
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
            LOG.debug("store time not read from the second tier queue=[{}] offset=[{}]", queue, offset, outage);
            return -1;
        }
    }

    Optional<MessageRecord> copyOf(long physical) {
        try {
            return Optional.ofNullable(tier.recordAt(physical)).map(MessageRecord::copy);
        } catch (IOException outage) {
            throw new UncheckedIOException(outage);
        }
    }
}
