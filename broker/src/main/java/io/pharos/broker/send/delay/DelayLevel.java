package io.pharos.broker.send.delay;

import io.pharos.broker.core.schedule.ScheduledWork;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The queue of one delay level. All its messages wait equally long, so the first one is due first. Thread-safe. */
final class DelayLevel {
    /** Store times may be this much ahead of a clock that was set back a little. */
    private static final long CLOCK_SLACK_MILLIS = 10_000;

    private static final int BATCH = 256;
    private static final int BATCH_BYTES = 4 * 1024 * 1024;

    final int number;
    final long delayMillis;
    private final MessageStore store;
    private final AtomicLong offset;

    /** Where due messages go. Both methods advance the level, at once or when their record is applied. */
    interface Sink {
        /** False if the message can never be delivered. */
        boolean deliver(DelayLevel level, MessageRecord record);

        void skipTo(DelayLevel level, long offset);
    }

    DelayLevel(MessageStore store, int number, Duration delay, long offset) {
        this.store = store;
        this.number = number;
        this.delayMillis = delay.toMillis();
        this.offset = new AtomicLong(offset);
    }

    /** Queue offset of the next message to deliver. */
    long offset() {
        return offset.get();
    }

    long end() throws IOException {
        return store.maxOffset(DelayLevels.TOPIC, number - 1);
    }

    void advanceTo(long next) {
        offset.accumulateAndGet(next, Math::max);
    }

    void resetTo(long next) {
        offset.set(next);
    }

    /** One {@link ScheduledWork#step}. */
    long deliverDue(long nowMillis, Sink sink) throws IOException {
        long delivered = offset();
        Found found = store.read(DelayLevels.TOPIC, number - 1, delivered, BATCH, BATCH_BYTES, TagFilter.ALL);
        try {
            long next = found.next();
            long due = next > delivered ? nowMillis : ScheduledWork.IDLE;
            batch:
            for (ByteBuffer records : found.buffers()) {
                for (int at = 0; at < records.limit(); ) {
                    MessageRecord record = MessageRecord.at(records, at, records.limit());
                    if (record == null) {
                        throw new IOException("no record where the queue of level " + number + " shows one");
                    }
                    if (!isDue(record, nowMillis)) {
                        next = record.queueOffset();
                        due = record.storeMillis() + delayMillis;
                        break batch;
                    }
                    if (sink.deliver(this, record)) {
                        delivered = record.queueOffset() + 1;
                    }
                    at += record.size();
                }
            }
            if (next > delivered) {
                sink.skipTo(this, next);
            }
            return due;
        } finally {
            found.release();
        }
    }

    /** If the clock was set back, no message waits longer than its level's delay. */
    private boolean isDue(MessageRecord record, long nowMillis) {
        long left = record.storeMillis() + delayMillis - nowMillis;
        return left <= 0 || left > delayMillis + CLOCK_SLACK_MILLIS;
    }
}
