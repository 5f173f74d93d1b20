package io.pharos.broker.state.topic;

import io.pharos.protocol.broker.AttributeChanges;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.order.Gathering;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The attributes that a topic may have. */
public final class TopicAttributes {
    /** The entry of the runtime info that lists the attributes of features, separated by commas. Absent without any. */
    public static final String RUNTIME_KEY = "pharosTopicAttributes";

    /** The attributes and values that this broker implements. Source, except for gathering: Apache RocketMQ's {@code TopicAttributes}. */
    private static final Map<String, Set<String>> ATTRIBUTES = Map.of(
            "message.type",
            Set.of("UNSPECIFIED", "NORMAL", "FIFO", "DELAY", "TRANSACTION", "PRIORITY", "LITE", "MIXED"),
            "cleanup.policy",
            Set.of("DELETE"),
            Gathering.ATTRIBUTE,
            Set.of("auto", "always", "never"),
            TopicType.ATTRIBUTE,
            Set.of(TopicType.ORDINARY, TopicType.BATCHED));

    private TopicAttributes() {}

    /** The entries of the runtime info for the attributes that features have added. */
    public static Map<String, String> runtimeInfo(List<TopicAttribute> added) {
        return added.isEmpty()
                ? Map.of()
                : Map.of(
                        RUNTIME_KEY,
                        String.join(
                                ",", added.stream().map(TopicAttribute::name).toList()));
    }

    /** The attributes that a broker's runtime info lists. They accept any value, because only the broker can check it. */
    public static List<TopicAttribute> listedIn(Map<String, String> runtimeInfo) {
        String names = runtimeInfo.get(RUNTIME_KEY);
        return names == null
                ? List.of()
                : Stream.of(names.split(",", -1))
                        .map(name -> new TopicAttribute(name, value -> true, "any value"))
                        .toList();
    }

    /**
     * The attributes after a request, whose own attributes are changes.
     *
     * @throws RequestFailed 29 for an attribute or a value that this broker does not support
     */
    public static Map<String, String> apply(TopicConfig request, Map<String, String> before) {
        return apply(request, before, List.of());
    }

    /** As {@link #apply(TopicConfig, Map)}, with the attributes that features have added. */
    public static Map<String, String> apply(
            TopicConfig request, Map<String, String> before, List<TopicAttribute> added) {
        Map<String, Set<String>> allowed = allowedAttributes(request);
        for (TopicAttribute attribute : added) {
            String value = request.attributes().getOrDefault("+" + attribute.name(), attribute.of(request));
            if (value != null && !attribute.isValid().test(value)) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "topic[" + request.name() + "]: attribute[" + attribute.name() + "] cannot be ["
                                + Quoted.bounded(value) + "]; use " + attribute.expected());
            }
            allowed.put(attribute.name(), value == null ? Set.of() : Set.of(value));
        }
        return AttributeChanges.apply("topic[" + request.name() + "]", before, request.attributes(), allowed);
    }

    private static Map<String, Set<String>> allowedAttributes(TopicConfig topic) {
        String name = Deduplication.WINDOW_ATTRIBUTE;
        String window =
                topic.attributes().getOrDefault("+" + name, topic.attributes().getOrDefault(name, "off"));
        long millis = Deduplication.parseWindow(window);
        boolean holdsRetries =
                topic.name().startsWith(Names.RETRY) || topic.name().startsWith(Names.DEAD_LETTERS);
        if (millis < 0 || (millis > 0 && holdsRetries)) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "topic[" + topic.name() + "]: attribute[" + name + "] cannot be [" + Quoted.bounded(window) + "]; "
                            + (millis < 0
                                    ? "use 1s to 24h, such as 30s, 10m or 2h, or off"
                                    : "retries and dead letters are not duplicates"));
        }
        Map<String, Set<String>> allowed = new TreeMap<>(ATTRIBUTES);
        allowed.put(name, Set.of(window));
        allowed.put(ReserveTime.ATTRIBUTE, Set.of(reserveTime(topic)));
        allowed.put(LiteTopics.EXPIRATION_ATTRIBUTE, Set.of(checkedExpiration(topic)));
        return allowed;
    }

    private static String reserveTime(TopicConfig topic) {
        String name = ReserveTime.ATTRIBUTE;
        String hours =
                topic.attributes().getOrDefault("+" + name, topic.attributes().getOrDefault(name, "-1"));
        if (ReserveTime.parse(hours).isEmpty()) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "topic[" + topic.name() + "]: attribute[" + name + "] cannot be [" + Quoted.bounded(hours)
                            + "]; use a whole number of hours, or -1 for the broker's fileReservedTime");
        }
        return hours;
    }

    private static String checkedExpiration(TopicConfig topic) {
        String name = LiteTopics.EXPIRATION_ATTRIBUTE;
        String minutes =
                topic.attributes().getOrDefault("+" + name, topic.attributes().getOrDefault(name, "-1"));
        if (!minutes.matches("-1|0|[1-9][0-9]{0,4}") || Integer.parseInt(minutes) > LiteTopics.MAX_EXPIRATION_MINUTES) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "topic[" + topic.name() + "]: attribute[" + name + "] cannot be [" + Quoted.bounded(minutes)
                            + "]; use up to " + LiteTopics.MAX_EXPIRATION_MINUTES + " minutes, or -1 for never");
        }
        return minutes;
    }
}
