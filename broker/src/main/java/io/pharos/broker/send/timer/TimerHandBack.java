package io.pharos.broker.send.timer;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Stores the pending timers in Apache RocketMQ's timer topic, which Pharos reads too. Nothing else may deliver or append meanwhile. A
 * crash can duplicate one page of timers, and loses none. Source of the form: its {@code HookUtils} and {@code TimerMessageStore}.
 */
record TimerHandBack(MessageStore store, StateWriter state, TimerTable table, Timers timers, long slotMillis) {
    private static final String ROLL_TIMES = "TIMER_ROLL_TIMES";

    /** Whether this retention would delete a pending timer's message at Apache RocketMQ. May read from disk. */
    boolean losesTimers(Duration retention, Duration rollWindow, long nowMillis) {
        try {
            return retention.compareTo(rollWindow) < 0
                    && !table.listWithClaimed(new TimerKey(nowMillis + retention.toMillis(), 0))
                            .isEmpty();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Apache RocketMQ's timer files must have been retired, so that it reads only what this appends. */
    void run(ApacheDestination destination) {
        long end = store.logEnd();
        table.releaseAll();
        List<ListTimers.Timer> page = timers.list(TimerKey.FIRST);
        while (!page.isEmpty()) {
            List<Message> copies = new ArrayList<>();
            List<TimerKey> replaced = new ArrayList<>();
            for (ListTimers.Timer timer : page) {
                if (timer.record().physicalOffset() < end) {
                    copies.add(copyOf(timer.record(), destination));
                    if (!isApaches(timer.record())) {
                        replaced.add(timer.key());
                    }
                }
            }
            WayBack.await(copies.stream().map(copy -> state.append(copy, false)).toList());
            WayBack.await(List.of(timers.remove(replaced).toCompletableFuture()));
            page = timers.list(page.getLast().key().next());
        }
    }

    private static boolean isApaches(MessageRecord record) {
        return record.topic().equals(TimerFormat.APACHE_TOPIC);
    }

    private Message copyOf(MessageRecord record, ApacheDestination destination) {
        Map<String, String> properties = Parking.properties(record);
        if (isApaches(record)) {
            // The table takes a rolled timer for the one that it has.
            properties.putIfAbsent(ROLL_TIMES, "1");
        } else {
            properties.remove(ROLL_TIMES);
            TimerName.retire(properties);
            // Apache RocketMQ delivers a slot when it has passed.
            long due = Parking.number(properties.get(MessageProperties.TIMER_DUE), 0);
            properties.put(MessageProperties.TIMER_DUE, Long.toString(due / slotMillis * slotMillis));
            String topic = TimedMessages.property(record, MessageProperties.REAL_TOPIC);
            String target = destination.of(topic, record);
            if (!target.equals(topic)) {
                properties.put(MessageProperties.REAL_TOPIC, target);
                properties.put(MessageProperties.REAL_QUEUE, "0");
            }
        }
        int sysFlag = record.sysFlag() & ~SysFlag.TRANSACTION;
        return Parking.copy(record.toMessage(), TimerFormat.APACHE_TOPIC, 0, sysFlag, 0, properties);
    }

    /**
     * After a return, reads the timers from Apache RocketMQ's files again, because its retention may have deleted the records of their
     * deliveries. Timers that only Pharos has would be lost by that, so with those the table stays as the log has left it.
     */
    void reload() throws IOException {
        List<TimerTable.Pending> page = table.listWithClaimed(TimerKey.FIRST);
        while (!page.isEmpty()) {
            if (page.stream().anyMatch(timer -> (timer.key().id() & TimedMessages.APACHE_ID) == 0)) {
                return;
            }
            page = table.listWithClaimed(page.getLast().key().next());
        }
        table.importAgain();
    }
}
