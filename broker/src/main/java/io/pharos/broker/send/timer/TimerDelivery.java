package io.pharos.broker.send.timer;

import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.schedule.ScheduledWork;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.Appended;
import io.pharos.store.QueueName;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A master's scheduled work on timers: it appends each due message to its real topic. */
final class TimerDelivery implements ScheduledWork, MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(TimerDelivery.class);

    /** Timers that are due this close together are delivered in one step, which saves thread wake-ups. */
    private static final long TICK_MILLIS = 10;

    /** Bounds the lateness after the clock is set forward. */
    private static final long MAX_SLEEP_MILLIS = 1_000;

    private final TimerTable table;
    private final Parking parking;
    private final StateWriter state;
    private final Supplier<TimerSettings> settings;
    private final ObjLongConsumer<String> delivered;
    private final LogLimiter logLimiter;

    /**
     * Creates the work.
     *
     * @param delivered receives the topic and the number of delivered messages
     */
    TimerDelivery(
            TimerTable table,
            Parking parking,
            StateWriter state,
            Supplier<TimerSettings> settings,
            ObjLongConsumer<String> delivered,
            LogLimiter logLimiter) {
        this.table = table;
        this.parking = parking;
        this.state = state;
        this.settings = settings;
        this.delivered = delivered;
        this.logLimiter = logLimiter;
    }

    /** Drops the claims of an earlier mastership. Their records are applied or truncated by now. */
    @Override
    public void start() {
        table.releaseAll();
    }

    @Override
    public void stop() {}

    @Override
    public long step(long nowMillis) throws IOException {
        if (settings.get().paused()) {
            return nowMillis + MAX_SLEEP_MILLIS;
        }
        List<TimerTable.Pending> due = table.claimDue(nowMillis);
        Set<TimerKey> unfinished =
                due.stream().map(TimerTable.Pending::key).collect(Collectors.toCollection(HashSet::new));
        boolean isHeldBack;
        try {
            Map<QueueName, List<Delivery>> byQueue = new LinkedHashMap<>();
            for (TimerTable.Pending timer : due) {
                Message message = messageOf(timer);
                if (message == null) {
                    drop(timer.key(), "", timer.record() == null ? "its record is corrupt" : "its topic was deleted");
                    unfinished.remove(timer.key());
                } else {
                    byQueue.computeIfAbsent(
                                    new QueueName(message.topic(), message.queueId()), queue -> new ArrayList<>())
                            .add(new Delivery(timer.key(), timer.name(), message));
                }
            }
            byQueue.values().forEach(batch -> deliverUnchanged(batch, unfinished));
            isHeldBack = !unfinished.isEmpty();
        } finally {
            table.release(unfinished);
        }
        long next = table.nextDueMillis();
        return next <= nowMillis && !isHeldBack
                ? nowMillis
                : Math.min(Math.max(next, nowMillis + TICK_MILLIS), nowMillis + MAX_SLEEP_MILLIS);
    }

    private record Delivery(TimerKey key, @Nullable TimerName name, Message message) {}

    /** Leaves out the timers whose name is being changed, and those that a change has removed since their claim. */
    private void deliverUnchanged(List<Delivery> batch, Set<TimerKey> unfinished) {
        if (batch.stream().allMatch(delivery -> delivery.name == null)) {
            deliver(batch, unfinished);
            return;
        }
        NameChanges changes = table.changes();
        changes.exclusively(() -> {
            List<Delivery> unchanged = batch.stream()
                    .filter(delivery -> delivery.name == null
                            || (!changes.isChanging(delivery.name) && table.isClaimed(delivery.key)))
                    .toList();
            if (!unchanged.isEmpty()) {
                deliver(unchanged, unfinished);
            }
        });
    }

    /** Null if the record is corrupt or its topic was deleted. */
    private @Nullable Message messageOf(TimerTable.Pending timer) {
        MessageRecord record = timer.record();
        if (record == null || table.isOrphan(record)) {
            return null;
        }
        Map<String, String> properties = Parking.properties(record);
        TimerName.retire(properties);
        properties.put(MessageProperties.TIMER_DUE, Long.toString(timer.key().dueMillis()));
        return parking.unpark(
                record, properties, 0, Origin.TIMER.mark(timer.key().id()));
    }

    /** Appends the messages of one queue; one by one if the store refuses their content or their total size. */
    private void deliver(List<Delivery> batch, Set<TimerKey> unfinished) {
        Delivery first = batch.get(0);
        try {
            state.appendAllUnapplied(batch.stream().map(Delivery::message).toList());
        } catch (StoreRefused refused) {
            if (refused.reason() != StoreRefused.Reason.ILLEGAL) {
                throw refused;
            }
            if (batch.size() > 1) {
                batch.forEach(single -> deliver(List.of(single), unfinished));
            } else {
                drop(first.key, first.message.topic(), String.valueOf(refused.getMessage()));
                unfinished.remove(first.key);
            }
            return;
        }
        batch.forEach(delivery -> unfinished.remove(delivery.key));
        delivered.accept(first.message.topic(), batch.size());
    }

    private void drop(TimerKey key, String countedTopic, String reason) {
        CompletableFuture<Appended> unused = state.commit(table, TimerRecords.removal(Map.of(key, countedTopic)));
        if (logLimiter.allows()) {
            LOG.warn("timed message dropped due=[{}] id=[{}] reason=[{}]", key.dueMillis(), key.id(), reason);
        }
    }

    /** How long the oldest due timer has been waiting; 0 if none is due. */
    long latenessMillis(long nowMillis) {
        try {
            return Math.max(0, nowMillis - table.nextDueMillis());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
