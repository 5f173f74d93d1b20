package io.pharos.broker.send.timer;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.WaitingMessages;
import io.pharos.broker.storage.store.RecordScan;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The pending timers, including those whose delivery is not confirmed yet. */
record WaitingTimers(TimerTable table, Parking parking) implements WaitingMessages {
    @Override
    public boolean contains(MessageRecord record) throws IOException {
        long due = Parking.number(TimedMessages.property(record, MessageProperties.TIMER_DUE), 0);
        return switch (record.topic()) {
            case TimerFormat.TOPIC -> table.contains(new TimerKey(due, record.physicalOffset()));
            case TimerFormat.APACHE_TOPIC ->
                table.contains(TimedMessages.apacheKey(
                        due,
                        TimedMessages.property(record, MessageProperties.REAL_TOPIC),
                        TimedMessages.property(record, MessageProperties.UNIQUE_KEY)));
            default -> false;
        };
    }

    @Override
    public void forEachOf(Set<String> topics, RecordScan.Sink sink) throws IOException {
        if (Collections.disjoint(table.countByTopic().keySet(), topics)) {
            return;
        }
        List<TimerTable.Pending> batch = table.listWithClaimed(TimerKey.FIRST);
        while (!batch.isEmpty()) {
            sink.accept(batch.stream()
                    .flatMap(timer -> Stream.ofNullable(timer.record()))
                    .filter(record -> parking.waitsFor(topics, record) && !table.isOrphan(record))
                    .toList());
            batch = table.listWithClaimed(batch.getLast().key().next());
        }
    }
}
