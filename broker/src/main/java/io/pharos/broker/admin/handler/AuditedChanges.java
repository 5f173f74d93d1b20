package io.pharos.broker.admin.handler;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.route.TopicConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats changed settings for an audit line, with the names that the tools use. */
final class AuditedChanges {
    private AuditedChanges() {}

    /** Lists the settings in which a topic differs from another, or all of them if there is no other. */
    static String of(@Nullable TopicConfig topic, @Nullable TopicConfig other) {
        return text(fields(topic), fields(other));
    }

    /** Lists the settings in which a group differs from another, or from the defaults if there is no other. */
    static String of(@Nullable GroupConfig group, @Nullable GroupConfig other) {
        Map<String, Object> mine = fields(group);
        String text = text(mine, fields(group != null && other == null ? GroupConfig.of(group.name()) : other));
        return text.isEmpty() ? "defaults" : text;
    }

    private static String text(Map<String, Object> mine, Map<String, Object> others) {
        return mine.isEmpty()
                ? "nothing"
                : mine.entrySet().stream()
                        .filter(field -> !Objects.equals(field.getValue(), others.get(field.getKey())))
                        .map(field -> field.getKey() + "=" + field.getValue())
                        .collect(Collectors.joining(" "));
    }

    private static Map<String, Object> fields(@Nullable TopicConfig topic) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (topic != null) {
            fields.put("readQueueNums", topic.readQueues());
            fields.put("writeQueueNums", topic.writeQueues());
            fields.put("perm", topic.permission());
            fields.put("order", topic.order());
            fields.put("topicSysFlag", topic.sysFlag());
            fields.put("topicFilterType", topic.filterType());
            fields.put("attributes", new TreeMap<>(topic.attributes()));
        }
        return fields;
    }

    private static Map<String, Object> fields(@Nullable GroupConfig group) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (group != null) {
            fields.put("consumeEnable", group.consumeEnable());
            fields.put("consumeBroadcastEnable", group.consumeBroadcastEnable());
            fields.put("consumeMessageOrderly", group.consumeMessageOrderly());
            fields.put("retryQueueNums", group.retryQueueNums());
            fields.put("retryMaxTimes", group.retryMaxTimes());
            fields.put("notifyConsumerIdsChangedEnable", group.notifyConsumerIdsChangedEnable());
            fields.put("consumeTimeoutMinute", group.consumeTimeoutMinute());
            fields.put("consumeFromMinEnable", group.consumeFromMinEnable());
            fields.put("brokerId", group.brokerId());
            fields.put("whichBrokerWhenConsumeSlowly", group.whichBrokerWhenConsumeSlowly());
            fields.put("groupSysFlag", group.groupSysFlag());
            fields.put("attributes", new TreeMap<>(group.attributes()));
            fields.putAll(group.others());
        }
        return fields;
    }
}
