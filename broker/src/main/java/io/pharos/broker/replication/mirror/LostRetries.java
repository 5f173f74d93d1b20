package io.pharos.broker.replication.mirror;

import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the send-backs in a log's tail that no redelivery replaces. A consumer that keeps running through a promotion does not
 * read a message again that the promoted region has, so that message's retry or dead letter is its only way to the group.
 */
final class LostRetries {
    /** What a message and its retries have in common. */
    private record Identity(@Nullable String topic, String uniqueKey, long bornMillis) {
        /** A message without a unique key matches no other record. */
        static Identity of(MessageRecord record, @Nullable String topic) {
            String key = MessageProperties.get(record.properties(), MessageProperties.UNIQUE_KEY);
            return new Identity(topic, key == null ? "@" + record.physicalOffset() : key, record.bornMillis());
        }
    }

    private LostRetries() {}

    /** The log offsets of each group's last send-back of each message that is older than the tail. */
    static Set<Long> in(ReplicaLog log, long from) throws IOException {
        Map<Identity, Map<String, Long>> lastByGroup = new HashMap<>();
        log.scan(from, log.end(), record -> {
            String group = groupThatSentBack(record);
            if (group != null) {
                String origin = MessageProperties.get(record.properties(), MessageProperties.RETRY_TOPIC);
                lastByGroup
                        .computeIfAbsent(Identity.of(record, origin), first -> new HashMap<>())
                        .put(group, record.physicalOffset());
            }
        });
        if (!lastByGroup.isEmpty()) {
            // Every group gets a message of the tail again.
            log.scan(from, log.end(), record -> lastByGroup.remove(Identity.of(record, record.topic())));
        }
        Set<Long> offsets = new HashSet<>();
        lastByGroup.values().forEach(groups -> offsets.addAll(groups.values()));
        return offsets;
    }

    /** Null for other records. A retry that does not wait for a delay was only moved between retry topics. */
    private static @Nullable String groupThatSentBack(MessageRecord record) {
        if (Origin.SEND_BACK.source(record.preparedOffset()) < 0) {
            return null;
        }
        if (record.topic().startsWith(Names.DEAD_LETTERS)) {
            return record.topic().substring(Names.DEAD_LETTERS.length());
        }
        String destination = MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC);
        return Parking.holdsWaitingMessages(record.topic())
                        && destination != null
                        && destination.startsWith(Names.RETRY)
                ? destination.substring(Names.RETRY.length())
                : null;
    }
}
