package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.backoff.ApacheBackoff;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of a subscription group. Deeply immutable. Source: Apache RocketMQ's {@code SubscriptionGroupConfig}.
 * Missing fields get their defaults, and unknown fields are preserved.
 *
 * @param name of the group
 * @param consumeEnable whether it may consume at all
 * @param consumeFromMinEnable only stored and reported
 * @param consumeBroadcastEnable whether it may consume in broadcast mode
 * @param consumeMessageOrderly whether it consumes in order
 * @param retryQueueNums queues of its retry topic; 0 or less for no retries
 * @param retryMaxTimes attempts before a message becomes a dead letter
 * @param brokerId to consume from
 * @param whichBrokerWhenConsumeSlowly id of the broker to consume from when the group lags far behind
 * @param notifyConsumerIdsChangedEnable whether members are notified when the membership changes
 * @param groupSysFlag Apache RocketMQ's system flags of the group
 * @param consumeTimeoutMinute only stored and reported
 * @param attributes in requests these are changes: {@code +name} or {@code name} sets one, {@code -name} removes it
 * @param others other fields by name, as raw JSON: those of newer brokers, {@code groupRetryPolicy}, and
 *     {@code subscriptionDataSet}, which is only stored and reported
 */
public record GroupConfig(
        String name,
        boolean consumeEnable,
        boolean consumeFromMinEnable,
        boolean consumeBroadcastEnable,
        boolean consumeMessageOrderly,
        int retryQueueNums,
        int retryMaxTimes,
        long brokerId,
        long whichBrokerWhenConsumeSlowly,
        boolean notifyConsumerIdsChangedEnable,
        int groupSysFlag,
        int consumeTimeoutMinute,
        Map<String, String> attributes,
        SortedMap<String, String> others) {
    private static final String WHAT = "subscription group";
    private static final String PLAIN_POLICY = ApacheBackoff.DEFAULT.json();
    private static final int DEFAULT_MINUTES = 15;

    public GroupConfig {
        attributes = Map.copyOf(attributes);
        others = Collections.unmodifiableSortedMap(new TreeMap<>(others));
    }

    /** A group with Apache RocketMQ's defaults. */
    public static GroupConfig of(String name) {
        Fields fields = new Fields();
        fields.name = name;
        return fields.toConfig();
    }

    /**
     * Applies this configuration as an update to the previous one. Its attributes are treated as changes, and entries
     * of {@code others} that it does not name are kept.
     *
     * @throws RequestFailed with code 29 for an attribute that this broker does not support
     */
    public GroupConfig following(GroupConfig before) {
        SortedMap<String, String> kept = new TreeMap<>(before.others);
        kept.putAll(others);
        Map<String, String> changed = new TreeMap<>(GroupAttributes.apply(this, before.attributes));
        StoredRetryPolicy.reconcile(before, retryMaxTimes, changed, kept);
        return new GroupConfig(
                name,
                consumeEnable,
                consumeFromMinEnable,
                consumeBroadcastEnable,
                consumeMessageOrderly,
                retryQueueNums,
                retryMaxTimes,
                brokerId,
                whichBrokerWhenConsumeSlowly,
                notifyConsumerIdsChangedEnable,
                groupSysFlag,
                consumeTimeoutMinute,
                changed,
                kept);
    }

    /** Returns a copy with other attributes. */
    public GroupConfig withAttributes(Map<String, String> replacement) {
        return new GroupConfig(
                name,
                consumeEnable,
                consumeFromMinEnable,
                consumeBroadcastEnable,
                consumeMessageOrderly,
                retryQueueNums,
                retryMaxTimes,
                brokerId,
                whichBrokerWhenConsumeSlowly,
                notifyConsumerIdsChangedEnable,
                groupSysFlag,
                consumeTimeoutMinute,
                replacement,
                others);
    }

    /** Returns a copy with another {@link #consumeMessageOrderly}. */
    public GroupConfig withOrder(boolean ordered) {
        return new GroupConfig(
                name,
                consumeEnable,
                consumeFromMinEnable,
                consumeBroadcastEnable,
                ordered,
                retryQueueNums,
                retryMaxTimes,
                brokerId,
                whichBrokerWhenConsumeSlowly,
                notifyConsumerIdsChangedEnable,
                groupSysFlag,
                consumeTimeoutMinute,
                attributes,
                others);
    }

    public byte[] encode() {
        return Json.write(this::write);
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is invalid
     */
    public static GroupConfig decode(ByteBuffer body) {
        return Json.read(WHAT, body, GroupConfig::read);
    }

    /** Writes this object as a nested JSON value. */
    public void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeObjectFieldStart("attributes");
        for (Map.Entry<String, String> attribute : new TreeMap<>(attributes).entrySet()) {
            json.writeStringField(attribute.getKey(), attribute.getValue());
        }
        json.writeEndObject();
        json.writeNumberField("brokerId", brokerId);
        json.writeBooleanField("consumeBroadcastEnable", consumeBroadcastEnable);
        json.writeBooleanField("consumeEnable", consumeEnable);
        json.writeBooleanField("consumeFromMinEnable", consumeFromMinEnable);
        json.writeBooleanField("consumeMessageOrderly", consumeMessageOrderly);
        json.writeNumberField("consumeTimeoutMinute", consumeTimeoutMinute);
        json.writeStringField("groupName", name);
        writeRaw(json, others.headMap("groupSysFlag"));
        json.writeNumberField("groupSysFlag", groupSysFlag);
        json.writeBooleanField("notifyConsumerIdsChangedEnable", notifyConsumerIdsChangedEnable);
        json.writeNumberField("retryMaxTimes", retryMaxTimes);
        json.writeNumberField("retryQueueNums", retryQueueNums);
        writeRaw(json, others.tailMap("groupSysFlag"));
        json.writeNumberField("whichBrokerWhenConsumeSlowly", whichBrokerWhenConsumeSlowly);
        json.writeEndObject();
    }

    private static void writeRaw(JsonGenerator json, Map<String, String> members) throws IOException {
        for (Map.Entry<String, String> member : members.entrySet()) {
            json.writeFieldName(member.getKey());
            json.writeRawValue(member.getValue());
        }
    }

    /** Reads a nested JSON value. */
    public static GroupConfig read(JsonParser json) throws IOException {
        Fields fields = new Fields();
        Json.object(WHAT, json, fields::member);
        if (fields.name.isBlank()) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, "the subscription group has no groupName");
        }
        return fields.toConfig();
    }

    /** Collects the fields during parsing. */
    private static final class Fields {
        private String name = "";
        private boolean consume = true;
        private boolean fromMin = true;
        private boolean broadcast = true;
        private boolean orderly;
        private int retryQueues = 1;
        private int retryTimes = RetryPolicy.DEFAULT_RETRIES;
        private long broker;
        private long slowBroker = 1;
        private boolean notify = true;
        private int sysFlag;
        private int minutes = DEFAULT_MINUTES;
        private final Map<String, String> attributes = new TreeMap<>();
        private final SortedMap<String, String> others = new TreeMap<>(Map.of(ApacheBackoff.MEMBER, PLAIN_POLICY));

        void member(String member, JsonParser json) throws IOException {
            switch (member) {
                case "groupName" -> name = orEmpty(json);
                case "consumeEnable" -> consume = Json.flag(json);
                case "consumeFromMinEnable" -> fromMin = Json.flag(json);
                case "consumeBroadcastEnable" -> broadcast = Json.flag(json);
                case "consumeMessageOrderly" -> orderly = Json.flag(json);
                case "retryQueueNums" -> retryQueues = Json.integer(WHAT, json);
                case "retryMaxTimes" -> retryTimes = Json.integer(WHAT, json);
                case "brokerId" -> broker = Json.number(WHAT, json);
                case "whichBrokerWhenConsumeSlowly" -> slowBroker = Json.number(WHAT, json);
                case "notifyConsumerIdsChangedEnable" -> notify = Json.flag(json);
                case "groupSysFlag" -> sysFlag = Json.integer(WHAT, json);
                case "consumeTimeoutMinute" -> minutes = Json.integer(WHAT, json);
                case "attributes" -> Json.object(WHAT, json, (key, value) -> attributes.put(key, orEmpty(value)));
                default -> others.put(member, Json.raw(json));
            }
        }

        private static String orEmpty(JsonParser json) throws IOException {
            String text = Json.text(json);
            return text == null ? "" : text;
        }

        GroupConfig toConfig() {
            return new GroupConfig(
                    name,
                    consume,
                    fromMin,
                    broadcast,
                    orderly,
                    retryQueues,
                    retryTimes,
                    broker,
                    slowBroker,
                    notify,
                    sysFlag,
                    minutes,
                    attributes,
                    others);
        }
    }
}
