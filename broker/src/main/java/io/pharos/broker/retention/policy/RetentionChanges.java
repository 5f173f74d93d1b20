package io.pharos.broker.retention.policy;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.broker.state.topic.TopicCheck;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Activates the {@code reserve.time} that a request changes. The record precedes the topic's own, so a failure between the two
 * leaves a value that is not active and expires nothing.
 */
final class RetentionChanges implements TopicCheck {
    private final RetentionTable table;
    private final ChangeLog log;
    private final MemoryAccount memory;

    RetentionChanges(RetentionTable table, ChangeLog log, MemoryAccount memory) {
        this.table = table;
        this.log = log;
        this.memory = memory;
    }

    @Override
    public void check(List<? extends TopicCheck.Change> changes) {
        Map<String, Long> changed = new TreeMap<>();
        long growth = 0;
        for (TopicCheck.Change change : changes) {
            TopicConfig after = change.after();
            long hours = ReserveTime.hoursOf(after);
            if (after != null && hours != ReserveTime.hoursOf(change.before())) {
                changed.put(after.name(), hours);
                growth += hours == ReserveTime.DEFAULT ? 0 : table.growth(after.name(), after.writeQueues());
            }
        }
        if (changed.isEmpty()) {
            return;
        }
        memory.require(growth, ResponseCode.SYSTEM_ERROR, ReserveTime.ATTRIBUTE + " not set");
        try {
            log.commit(RetentionTable.setRecord(changed));
        } catch (IOException failure) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, ReserveTime.ATTRIBUTE + " not set: " + failure.getMessage());
        }
    }
}
