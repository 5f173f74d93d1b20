package io.pharos.broker.retention.policy;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.group.PurgeTopic.Cut;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Makes a topic's oldest messages expire on request, with the records that retention uses. Thread-safe; blocks. */
public record Purger(Topics topics, RetentionTable table, MessageStore store, ChangeLog log, MemoryAccount memory) {
    /** Keeps a record below 32 KiB. */
    private static final int MAX_QUEUES_PER_RECORD = 2_000;

    /** Returns what a request purges in each queue, by queue id. Throws {@link RequestFailed} if the topic cannot be purged. */
    public List<Cut> purge(PurgeTopic request) throws IOException {
        String topic = request.topic();
        TopicConfig config = topics.find(topic);
        if (topics.isSystem(topic)) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION, "the system topic " + Quoted.bounded(topic) + " cannot be purged");
        }
        if (config == null) {
            throw new RequestFailed(ResponseCode.TOPIC_NOT_EXIST, "Topic " + Quoted.bounded(topic) + " does not exist");
        }
        long begun = store.begun(topic);
        Long previewed = request.begun();
        // The offset returns to 0 once the log starts after it.
        if (previewed != null && previewed < begun) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "topic " + Quoted.bounded(topic) + " was recreated since the preview; nothing was purged");
        }
        int queues = Math.max(Math.max(config.readQueues(), config.writeQueues()), store.queueIdLimit(topic));
        List<Cut> cuts = new ArrayList<>();
        for (int queueId = 0; queueId < queues; queueId++) {
            cuts.add(cut(request, queueId));
        }
        if (!request.dryRun()) {
            memory.require(table.growth(topic, queues), ResponseCode.SYSTEM_ERROR, "topic not purged");
            for (int first = 0; first < queues; first += MAX_QUEUES_PER_RECORD) {
                expire(topic, begun, cuts, first);
            }
        }
        return cuts;
    }

    private Cut cut(PurgeTopic request, int queueId) throws IOException {
        long min = store.minOffset(request.topic(), queueId);
        long to = request.beforeMillis() == PurgeTopic.ALL
                ? store.maxOffset(request.topic(), queueId)
                : store.offsetByTime(request.topic(), queueId, request.beforeMillis(), true);
        List<Long> limits = request.limits();
        if (!limits.isEmpty()) {
            to = Math.min(to, queueId < limits.size() ? limits.get(queueId) : 0);
        }
        return new Cut(min, Math.max(min, to));
    }

    /** Stores one record, for the queues from {@code first} on. */
    private void expire(String topic, long begun, List<Cut> cuts, int first) throws IOException {
        Map<Integer, Long> offsets = new TreeMap<>();
        for (int queueId = first; queueId < Math.min(cuts.size(), first + MAX_QUEUES_PER_RECORD); queueId++) {
            if (cuts.get(queueId).to() > cuts.get(queueId).from()) {
                offsets.put(queueId, cuts.get(queueId).to());
            }
        }
        if (!offsets.isEmpty() && store.begun(topic) == begun) {
            log.commit(RetentionTable.expiryRecord(
                    List.of(new RetentionTable.Expiry(topic, table.get(topic).version(), offsets))));
        }
        QueueOffsets expired = table.get(topic).expiredBefore();
        if (offsets.entrySet().stream().anyMatch(queue -> expired.get(queue.getKey()) < queue.getValue())) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "topic " + Quoted.bounded(topic)
                            + " was deleted or got another retention meanwhile; purge it again");
        }
    }
}
