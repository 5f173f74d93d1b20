package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Counts pending timer messages. Pharos reports them exactly. Apache RocketMQ 5's counter drops with every recall request, even a repeated
 * one, and is 0 while the timer wheel is disabled. So a count of 0 is verified by reading the timer queue once.
 */
final class PendingTimers {
    private static final String SUBJECT = "timer messages";
    private static final int MAX_BATCHES_PER_CHECK = 2_000;

    /** Covers the wheel's precision and the rounding of {@code timerReadBehind}. */
    private static final long MARGIN_MILLIS = 2_000;

    private final BrokerClient broker;
    private final Set<Timer> pending = new HashSet<>();
    private long scannedTo;

    private record Timer(String uniqueKey, long dueMillis) {}

    PendingTimers(BrokerClient broker) {
        this.broker = broker;
    }

    Optional<Blocker> find(BrokerSnapshot snapshot) {
        if (snapshot.runtime().listsDeferred()) {
            long exact = snapshot.runtime().stats().number("timerCongestNum");
            return exact == 0
                    ? Optional.empty()
                    : Optional.of(
                            Blocker.of(Blocker.Kind.TIMER, SUBJECT, exact, exact + " pending; --handover moves them"));
        }
        if (snapshot.queuesOf(BrokerSnapshot.TIMER_TOPIC).stream().allMatch(queue -> queue.countFrom(0) == 0)) {
            return Optional.empty();
        }
        KeyValues stats = snapshot.runtime().stats();
        long count = Math.max(0, stats.number("timerCongestNum")) + Math.max(0, stats.number("timerOffsetBehind"));
        if (count == 0) {
            long end = snapshot.maxOffset(BrokerSnapshot.TIMER_TOPIC, 0);
            scan(end, deliveredBefore(snapshot) - MARGIN_MILLIS);
            if (scannedTo < end) {
                return Optional.of(Blocker.of(
                        Blocker.Kind.SETTLING, SUBJECT, end - scannedTo, (end - scannedTo) + " left to verify"));
            }
            count = pending.size();
        }
        return count == 0
                ? Optional.empty()
                : Optional.of(
                        Blocker.of(Blocker.Kind.TIMER, SUBJECT, count, count + " pending; they cannot be handed over"));
    }

    /** A broker without a running timer wheel has delivered nothing since it started. */
    private static long deliveredBefore(BrokerSnapshot snapshot) {
        BrokerRuntime runtime = snapshot.runtime();
        return !runtime.supportsDrain() && snapshot.config().isTrue("timerWheelEnable")
                ? runtime.nowMillis() - runtime.stats().number("timerReadBehind") * 1000
                : runtime.bootMillis();
    }

    private void scan(long end, long deliveredBeforeMillis) {
        pending.removeIf(timer -> timer.dueMillis() < deliveredBeforeMillis);
        QueueCursor cursor = new QueueCursor(broker, BrokerSnapshot.TIMER_TOPIC, 0, scannedTo, end);
        for (int batch = 0; batch < MAX_BATCHES_PER_CHECK && cursor.hasNext(); batch++) {
            for (MessageRecord record : cursor.next()) {
                Map<String, String> properties = MessageProperties.parse(record.properties());
                long due = AdminClient.decode(
                        broker.name(), properties.getOrDefault("TIMER_OUT_MS", "0"), Long::parseLong);
                String recalled = properties.get("TIMER_DEL_UNIQKEY");
                if (recalled != null) {
                    // The key may be prefixed with "topic+".
                    pending.remove(new Timer(recalled.substring(recalled.indexOf('+') + 1), due));
                } else if (due >= deliveredBeforeMillis) {
                    pending.add(new Timer(properties.getOrDefault(MessageProperties.UNIQUE_KEY, ""), due));
                }
            }
            scannedTo = cursor.offset();
        }
    }
}
