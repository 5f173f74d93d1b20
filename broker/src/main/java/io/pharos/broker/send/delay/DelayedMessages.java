package io.pharos.broker.send.delay;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.broker.core.schedule.WorkLoop;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.protocol.broker.DelayOffsets;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.DataVersion;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.ArrivalListener;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers delayed messages to their topics when they are due. Thread-safe.
 *
 * <p>Progress is part of the commit log, so each message is delivered once.
 */
public final class DelayedMessages implements ArrivalListener {
    private static final Logger LOG = LoggerFactory.getLogger(DelayedMessages.class);
    /** A message arrives when it is confirmed, which can be long after its delay began. */
    private static final long MAX_FIRST_CHECK_MILLIS = 100;

    private final MessageStore store;
    private final DelayProgress progress;
    private final ToIntFunction<String> writeQueues;
    private final Clock clock;
    private final Scheduler scheduler;
    private final LogLimiter logLimiter;
    private final List<DelayLevel> queues = new ArrayList<>();
    private volatile List<WorkLoop.Handle> handles = List.of();

    private final DelayState log;

    private DelayedMessages(
            MessageStore store,
            DelayLevels levels,
            DelayProgress progress,
            ToIntFunction<String> writeQueues,
            Clock clock,
            Scheduler scheduler,
            StateLog state) {
        this.store = store;
        this.progress = progress;
        this.writeQueues = writeQueues;
        this.clock = clock;
        this.scheduler = scheduler;
        logLimiter = new LogLimiter(clock, "delayed messages that were not delivered", Duration.ofSeconds(10), 20);
        // An earlier configuration may have had more levels, whose messages must still be delivered.
        int count = Math.max(levels.count(), writeQueues.applyAsInt(DelayLevels.TOPIC));
        for (int level = 1; level <= count; level++) {
            queues.add(new DelayLevel(store, level, levels.delay(Math.min(level, levels.count())), progress.of(level)));
        }
        log = new DelayState(queues, progress, state);
    }

    /**
     * The parts of a broker that make each delivery happen once.
     *
     * @param log keeps the progress
     * @param loop delivers while the broker is the master
     */
    public record Replication(StateLog log, WorkLoop loop) {}

    /**
     * Loads the delivery progress. The caller calls {@link #settle} once all queues have their ends.
     *
     * @param file {@code delayOffset.json}
     * @param levels the delays; messages in a removed level use the last delay
     * @param writeQueues returns a topic's current number of write queues; 0 if the topic does not exist
     * @throws IOException if the file or the queue of a level exists but cannot be read
     */
    public static DelayedMessages load(
            MessageStore store,
            DelayLevels levels,
            Path file,
            ToIntFunction<String> writeQueues,
            Clock clock,
            Scheduler scheduler,
            Replication replication)
            throws IOException {
        DelayProgress progress = DelayProgress.open(file, FileOps.system(), clock);
        DelayedMessages delayed =
                new DelayedMessages(store, levels, progress, writeQueues, clock, scheduler, replication.log);
        store.expiry().keepWaiting(delayed::undelivered);
        delayed.runOn(replication.loop);
        return delayed;
    }

    /**
     * Moves back offsets that are after the end of their queues, because the file is from another store or has outlived
     * its log. The change is persisted before a new message arrives, which would otherwise be skipped after a crash.
     */
    public void settle() throws IOException {
        for (DelayLevel level : queues) {
            long end = level.end();
            if (level.offset() > end) {
                LOG.warn("delay offset moved back level=[{}] offset=[{}] end=[{}]", level.number, level.offset(), end);
                level.resetTo(end);
                write(Map.of(level.number, end));
            }
        }
    }

    private void write(Map<Integer, Long> offsets) {
        try {
            progress.write(offsets);
        } catch (IOException failure) {
            if (logLimiter.allows()) {
                LOG.error("storing delay offsets failed; messages would be redelivered after a crash", failure);
            }
        }
    }

    /** The progress as replicated state. */
    public StateComponent component() {
        return log;
    }

    /** The offset of each level's first undelivered message. */
    private Map<QueueKey, Long> undelivered() {
        return queues.stream()
                .collect(Collectors.toMap(
                        level -> new QueueKey(DelayLevels.TOPIC, level.number - 1), DelayLevel::offset));
    }

    private void runOn(WorkLoop loop) {
        DelayLevel.Sink sink = new Delivery();
        handles = queues.stream()
                .map(level -> loop.add("delay level " + level.number, now -> level.deliverDue(now, sink)))
                .toList();
    }

    /** The progress, as a slave of Apache RocketMQ polls it. */
    public DelayOffsets progress() {
        return new DelayOffsets(DataVersion.NONE, DelayState.offsetsOf(queues));
    }

    /** Replaces the progress with that of an Apache RocketMQ master. */
    public void adopt(DelayOffsets offsets) throws IOException {
        log.adopt(offsets);
    }

    /**
     * Drops a level's messages before an offset. Thread-safe; the new offset is persisted like any other.
     *
     * @return the level's previous offset; fails with {@link RequestFailed} for an unknown level or offset
     */
    public CompletableFuture<Long> skipTo(int level, long offset) {
        return CompletableFuture.supplyAsync(
                        () -> checked(level, offset), task -> scheduler.schedule(Duration.ZERO, task))
                .thenCompose(queue -> {
                    long before = queue.offset();
                    return log.skipTo(queue, offset).thenApply(done -> before);
                });
    }

    private DelayLevel checked(int number, long offset) {
        try {
            if (number < 1
                    || number > queues.size()
                    || offset > queues.get(number - 1).end()) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER, "delay level " + number + " has no offset " + offset);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return queues.get(number - 1);
    }

    /** The number of pending delayed messages. */
    public long waiting() {
        long waiting = 0;
        for (DelayLevel level : queues) {
            try {
                waiting += Math.max(0, level.end() - level.offset());
            } catch (IOException unreadable) {
                LOG.debug("delayed messages not counted level=[{}]", level.number, unreadable);
            }
        }
        return waiting;
    }

    /** The offsets of all levels in the format of Apache RocketMQ's runtime table: {@code next,end}. */
    public Map<Integer, String> offsets() {
        Map<Integer, String> offsets = new TreeMap<>();
        for (DelayLevel level : queues) {
            try {
                offsets.put(level.number, level.offset() + "," + level.end());
            } catch (IOException unreadable) {
                offsets.put(level.number, level.offset() + ",-1");
            }
        }
        return offsets;
    }

    @Override
    public void arrived(String topic, int queueId, long nextOffset) {
        List<WorkLoop.Handle> all = handles;
        if (topic.equals(DelayLevels.TOPIC) && queueId < all.size()) {
            all.get(queueId)
                    .wakeAt(clock.wallMillis() + Math.min(queues.get(queueId).delayMillis, MAX_FIRST_CHECK_MILLIS));
        }
    }

    private final class Delivery implements DelayLevel.Sink {
        @Override
        public boolean deliver(DelayLevel level, MessageRecord record) {
            Message message = WaitingRoom.leave(record);
            // A deleted topic may have been recreated, and must not receive the old topic's messages.
            boolean isDeleted = new MessageLookup(store).isDeleted(record);
            int count = message == null || isDeleted ? 0 : writeQueues.applyAsInt(message.topic());
            if (message != null && count > 0) {
                // The topic may have fewer queues than when the message was sent, and removed queues are not consumed.
                return append(level, record, message.inQueue(message.queueId() % count));
            }
            if (logLimiter.allows()) {
                LOG.warn(
                        "delayed message not delivered offset=[{}] reason=[{}]",
                        record.physicalOffset(),
                        message == null ? "it has no valid target topic and queue" : "its topic was deleted");
            }
            return false;
        }

        private boolean append(DelayLevel level, MessageRecord record, Message message) {
            try {
                log.deliver(level, record.queueOffset(), message);
                return true;
            } catch (StoreRefused refused) {
                if (refused.reason() != StoreRefused.Reason.ILLEGAL) {
                    throw refused;
                }
                LOG.error(
                        "delayed message cannot be delivered offset=[{}] reason=[{}]",
                        record.physicalOffset(),
                        refused.getMessage());
                return false;
            }
        }

        @Override
        public void skipTo(DelayLevel level, long offset) {
            var unused = log.skipTo(level, offset);
        }
    }
}
