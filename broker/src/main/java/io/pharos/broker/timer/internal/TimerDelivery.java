package io.pharos.broker.timer.internal;

import io.pharos.broker.role.internal.MasterService;
import io.pharos.broker.schedule.internal.ScheduledWork;
import io.pharos.broker.send.internal.Parking;
import io.pharos.broker.state.internal.Origin;
import io.pharos.broker.state.internal.StateWriter;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.Appended;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A master's scheduled work on timers: it appends each due message to its real topic. */
public final class TimerDelivery implements ScheduledWork, MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(TimerDelivery.class);

    /** Timers that are due this close together are delivered in one step, which saves thread wake-ups. */
    private static final long TICK_MILLIS = 10;

    /** Bounds the lateness after the clock is set forward. */
    private static final long MAX_SLEEP_MILLIS = 1_000;

    private final TimerTable table;
    private final Parking parking;
    private final StateWriter state;
    private final Supplier<TimerSettings> settings;
    private final Consumer<String> delivered;
    private final LogLimiter noise;

    /**
     * Creates the work.
     *
     * @param delivered receives the topic of each delivered message
     */
    public TimerDelivery(
            TimerTable table,
            Parking parking,
            StateWriter state,
            Supplier<TimerSettings> settings,
            Consumer<String> delivered,
            LogLimiter noise) {
        this.table = table;
        this.parking = parking;
        this.state = state;
        this.settings = settings;
        this.delivered = delivered;
        this.noise = noise;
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
        Deque<TimerTable.Pending> due = new ArrayDeque<>(table.claimDue(nowMillis));
        try {
            while (!due.isEmpty()) {
                deliver(due.getFirst());
                due.removeFirst();
            }
        } finally {
            table.release(due.stream().map(TimerTable.Pending::key).toList());
        }
        long next = table.nextDueMillis();
        return next <= nowMillis
                ? nowMillis
                : Math.min(Math.max(next, nowMillis + TICK_MILLIS), nowMillis + MAX_SLEEP_MILLIS);
    }

    private void deliver(TimerTable.Pending timer) {
        MessageRecord record = timer.record();
        if (record == null) {
            drop(timer.key(), "", "its record is corrupt");
            return;
        }
        Map<String, String> properties = Parking.properties(record);
        properties.put(MessageProperties.TIMER_DUE, Long.toString(timer.key().dueMillis()));
        Message message = parking.unpark(
                record, properties, 0, Origin.TIMER.mark(timer.key().id()));
        if (message == null) {
            drop(timer.key(), "", "its topic was deleted");
            return;
        }
        try {
            CompletableFuture<Appended> unused = state.appendUnapplied(message, false);
            delivered.accept(message.topic());
        } catch (StoreRefused refused) {
            if (refused.reason() != StoreRefused.Reason.ILLEGAL) {
                throw refused;
            }
            drop(timer.key(), message.topic(), String.valueOf(refused.getMessage()));
        }
    }

    private void drop(TimerKey key, String countedTopic, String reason) {
        CompletableFuture<Appended> unused = state.commit(table, TimerTable.removal(Map.of(key, countedTopic)));
        if (noise.allows()) {
            LOG.warn("timed message dropped due=[{}] id=[{}] reason=[{}]", key.dueMillis(), key.id(), reason);
        }
    }

    /** How long the oldest due timer has been waiting; 0 if none is due. */
    public long latenessMillis(long nowMillis) {
        try {
            return Math.max(0, nowMillis - table.nextDueMillis());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
