package io.pharos.broker.delay;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.Appended;
import io.pharos.store.ArrivalListener;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives delayed messages to their topics when they are due. In a level all wait equally long, so the first of its queue is
 * due first, and one timer for each level is enough: it is set to that moment, not polled.
 *
 * <p>Everything happens on the scheduler's thread, which should be one of its own; {@link #arrived} may be called on any.
 * How far it came is stored every second, but not before what was delivered is on the disk: after a crash deliveries may
 * happen once more, and none is lost.
 */
public final class DelayedMessages implements ArrivalListener {
    private static final Logger LOG = LoggerFactory.getLogger(DelayedMessages.class);
    private static final Duration STORE_PERIOD = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Store times may be this much ahead of a clock that was set back a little. */
    private static final Duration CLOCK_SLACK = Duration.ofSeconds(10);

    private static final int BATCH = 32;
    private static final int BATCH_BYTES = 4 * 1024 * 1024;

    private final MessageStore store;
    private final DelayProgress progress;
    private final ToIntFunction<String> writeQueues;
    private final Clock clock;
    private final Scheduler scheduler;
    private final LogLimiter noise;
    private final Level[] queues;

    /** How far all levels were when the log ended at {@link #seenEnd}. */
    private Map<Integer, Long> seen = Map.of();

    private long seenEnd;

    private DelayedMessages(
            MessageStore store,
            DelayLevels levels,
            DelayProgress progress,
            ToIntFunction<String> writeQueues,
            Clock clock,
            Scheduler scheduler) {
        this.store = store;
        this.progress = progress;
        this.writeQueues = writeQueues;
        this.clock = clock;
        this.scheduler = scheduler;
        noise = new LogLimiter(clock, "delayed messages that were not delivered", Duration.ofSeconds(10), 20);
        // There may have been more levels, and what waits there is not to stay.
        queues = new Level[Math.max(levels.count(), writeQueues.applyAsInt(DelayLevels.TOPIC))];
        for (int i = 0; i < queues.length; i++) {
            queues[i] = new Level(i + 1, levels.delay(Math.min(i + 1, levels.count())), progress.of(i + 1));
        }
    }

    /** The queue of one level. */
    private static final class Level {
        private final int number;

        private final Duration delay;

        /** Of the next message to deliver. */
        private volatile long offset;

        /**
         * Whether a look is on its way or under way; when none is, the queue was empty. The first is that of the start: what
         * arrives before it may have older ones in front of it. Guarded by the level.
         */
        private boolean watched = true;

        Level(int number, Duration delay, long offset) {
            this.number = number;
            this.delay = delay;
            this.offset = offset;
        }

        int queueId() {
            return number - 1;
        }
    }

    /**
     * Loads how far deliveries came; delivers nothing before {@link #start}.
     *
     * @param file {@code delayOffset.json}
     * @param levels what waits in a level that is gone waits as long as the last
     * @param writeQueues how many queues of a topic take messages now; 0 when there is no such topic
     * @throws IOException when the file, or the queue of a level, is there and cannot be read
     */
    public static DelayedMessages open(
            MessageStore store,
            DelayLevels levels,
            Path file,
            ToIntFunction<String> writeQueues,
            Clock clock,
            Scheduler scheduler)
            throws IOException {
        DelayProgress progress = DelayProgress.open(file, FileOps.system(), clock);
        DelayedMessages delayed = new DelayedMessages(store, levels, progress, writeQueues, clock, scheduler);
        delayed.settle();
        return delayed;
    }

    /**
     * Puts back offsets that lie beyond their queues, of a file that is another store's or has outlived its log. On the disk too,
     * before a message comes: after a crash it would be passed over.
     */
    private void settle() throws IOException {
        for (Level level : queues) {
            long end = store.maxOffset(DelayLevels.TOPIC, level.queueId());
            if (level.offset > end) {
                LOG.warn("delay offset put back level=[{}] offset=[{}] end=[{}]", level.number, level.offset, end);
                level.offset = end;
                boolean unused = write(Map.of(level.number, end));
            }
        }
    }

    /** Begins to deliver; to be called once. */
    public void start() {
        for (Level level : queues) {
            lookAfter(Duration.ZERO, level);
        }
        Scheduler.Cancellation unused = scheduler.every(STORE_PERIOD, this::save);
    }

    /** Stores how far it had come when the log ended where it is on the disk now. */
    private void save() {
        if (store.flushedTo() >= seenEnd) {
            boolean unused = write(seen);
            seen = next();
            seenEnd = store.logEnd();
        }
    }

    /**
     * Stores how far it came in the end, or before that when the disk did not take all that was delivered; to be called when
     * its scheduler has ended and the store is closed.
     *
     * @return false when some may be delivered once more
     */
    public boolean saveLast() {
        if (store.flushedTo() >= store.logEnd()) {
            return write(next());
        }
        save();
        return progress.has(next());
    }

    private Map<Integer, Long> next() {
        Map<Integer, Long> offsets = new TreeMap<>();
        for (Level level : queues) {
            offsets.put(level.number, level.offset);
        }
        return offsets;
    }

    private boolean write(Map<Integer, Long> offsets) {
        try {
            progress.write(offsets);
            return true;
        } catch (IOException failure) {
            if (noise.allows()) {
                LOG.error("delay offsets not stored; a crash now delivers messages once more", failure);
            }
            return false;
        }
    }

    /**
     * Drops a level's messages before an offset. Thread-safe; the new offset is persisted like any other.
     *
     * @return the level's previous offset; fails with {@link RequestFailed} for an unknown level or offset
     */
    public CompletableFuture<Long> skipTo(int level, long offset) {
        return CompletableFuture.supplyAsync(
                () -> skip(level, offset), task -> scheduler.schedule(Duration.ZERO, task));
    }

    private long skip(int number, long offset) {
        try {
            if (number < 1 || number > queues.length || offset > store.maxOffset(DelayLevels.TOPIC, number - 1)) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER, "delay level " + number + " has no offset " + offset);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        Level level = queues[number - 1];
        long before = level.offset;
        level.offset = Math.max(before, offset);
        return before;
    }

    /** Messages that wait. */
    public long waiting() {
        long waiting = 0;
        for (Level level : queues) {
            try {
                waiting += Math.max(0, store.maxOffset(DelayLevels.TOPIC, level.queueId()) - level.offset);
            } catch (IOException unreadable) {
                LOG.debug("delayed messages not counted level=[{}]", level.number, unreadable);
            }
        }
        return waiting;
    }

    /** The offsets of all levels, as the original's runtime table shows them: {@code next,end}. */
    public Map<Integer, String> offsets() {
        Map<Integer, String> offsets = new TreeMap<>();
        for (Level level : queues) {
            try {
                offsets.put(level.number, level.offset + "," + store.maxOffset(DelayLevels.TOPIC, level.queueId()));
            } catch (IOException unreadable) {
                offsets.put(level.number, level.offset + ",-1");
            }
        }
        return offsets;
    }

    @Override
    public void arrived(String topic, int queueId, long nextOffset) {
        if (topic.equals(DelayLevels.TOPIC) && queueId < queues.length) {
            watch(queues[queueId], queues[queueId].delay);
        }
    }

    /** Looks after a while, unless a look is on its way already: that one is earlier. */
    private void watch(Level level, Duration delay) {
        synchronized (level) {
            if (level.watched) {
                return;
            }
            level.watched = true;
        }
        lookAfter(delay, level);
    }

    private void look(Level level) {
        @Nullable Duration next = PAUSE;
        try {
            next = deliver(level);
        } catch (IOException | RuntimeException | Error failure) {
            // Whatever it was, the level goes on: all retries pass through here.
            if (noise.allows()) {
                LOG.warn(
                        "delayed messages wait longer level=[{}] offset=[{}] reason=[{}]",
                        level.number,
                        level.offset,
                        failure.getMessage());
            }
        }
        if (next != null) {
            // Still watched: a message that arrives now is due later, and must not put its own look in the place of
            // this one.
            lookAfter(next, level);
            return;
        }
        synchronized (level) {
            level.watched = false;
        }
        if (hasMore(level)) {
            // It came after the read, and found a look on its way.
            watch(level, Duration.ZERO);
        }
    }

    private void lookAfter(Duration delay, Level level) {
        Scheduler.Cancellation unused = scheduler.schedule(delay, () -> look(level));
    }

    private boolean hasMore(Level level) {
        try {
            return store.maxOffset(DelayLevels.TOPIC, level.queueId()) > level.offset;
        } catch (IOException unreadable) {
            return true;
        }
    }

    /** Delivers what is due; gives how long to wait for the next, null when nothing waits. */
    private @Nullable Duration deliver(Level level) throws IOException {
        Found found = store.read(DelayLevels.TOPIC, level.queueId(), level.offset, BATCH, BATCH_BYTES, TagFilter.ALL);
        try {
            if (found.status() != Found.Status.FOUND) {
                boolean moved = found.next() != level.offset;
                level.offset = found.next();
                return moved ? Duration.ZERO : null;
            }
            for (ByteBuffer records : found.buffers()) {
                for (int at = 0; at < records.limit(); ) {
                    MessageRecord record = MessageRecord.at(records, at, records.limit());
                    if (record == null) {
                        throw new IOException("no record where the queue of level " + level.number + " shows one");
                    }
                    Duration left = untilDue(level, record);
                    if (!left.isZero()) {
                        return left;
                    }
                    give(record);
                    level.offset = record.queueOffset() + 1;
                    at += record.size();
                }
            }
            level.offset = found.next();
            return Duration.ZERO;
        } finally {
            found.release();
        }
    }

    /** A clock that was set back makes nobody wait longer than the level says. */
    private Duration untilDue(Level level, MessageRecord record) {
        long left = record.storeMillis() + level.delay.toMillis() - clock.wallMillis();
        return left <= 0 || left > level.delay.plus(CLOCK_SLACK).toMillis() ? Duration.ZERO : Duration.ofMillis(left);
    }

    private void append(MessageRecord record, Message message) {
        try {
            CompletableFuture<Appended> unused = store.append(message, false);
        } catch (StoreRefused refused) {
            if (refused.reason() != StoreRefused.Reason.ILLEGAL) {
                throw refused;
            }
            // It will never be taken, and must not keep those behind it waiting.
            LOG.error(
                    "delayed message cannot be delivered offset=[{}] reason=[{}]",
                    record.physicalOffset(),
                    refused.getMessage());
        }
    }

    private void give(MessageRecord record) {
        Message message = WaitingRoom.leave(record);
        // One that was deleted since may be there anew, and is to have nothing of the old one.
        boolean isDeleted = message != null && record.physicalOffset() < store.begun(message.topic());
        int queues = message == null || isDeleted ? 0 : writeQueues.applyAsInt(message.topic());
        if (message != null && queues > 0) {
            // Its topic may have fewer queues than when it was sent, and nobody reads the others.
            append(record, message.queueId() < queues ? message : message.inQueue(message.queueId() % queues));
        } else if (noise.allows()) {
            LOG.warn(
                    "delayed message not delivered offset=[{}] reason=[{}]",
                    record.physicalOffset(),
                    message == null ? "it does not say where it belongs" : "its topic was deleted");
        }
    }
}
