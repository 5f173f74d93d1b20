package io.pharos.broker.send.delay;

import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.WaitingMessages;
import io.pharos.broker.storage.store.RecordScan;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.QueueName;
import java.io.IOException;
import java.util.Set;

/** The undelivered messages of all delay levels. */
public record WaitingDelays(DelayedMessages delays, Parking parking) implements WaitingMessages {
    @Override
    public boolean contains(MessageRecord record) {
        return record.topic().equals(DelayLevels.TOPIC) && record.queueOffset() >= firstOf(record.queueId());
    }

    @Override
    public void forEachOf(Set<String> topics, RecordScan.Sink sink) throws IOException {
        for (int queueId = 0; queueId < parking.store().queueIdLimit(DelayLevels.TOPIC); queueId++) {
            RecordScan.allBatches(
                    parking.store(),
                    new QueueName(DelayLevels.TOPIC, queueId),
                    firstOf(queueId),
                    record -> parking.waitsFor(topics, record),
                    sink);
        }
    }

    private long firstOf(int queueId) {
        return delays.progress().offsets().getOrDefault(queueId + 1, 0L);
    }
}
