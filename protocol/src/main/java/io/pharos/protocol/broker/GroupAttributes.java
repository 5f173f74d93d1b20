package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.pop.UnorderedRead;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.route.Names;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The attributes that a consumer group may have. */
final class GroupAttributes {
    private GroupAttributes() {}

    /**
     * The attributes after a request, whose own attributes are changes.
     *
     * @throws RequestFailed 29 for an attribute or a value that this broker does not support
     */
    static Map<String, String> apply(GroupConfig request, Map<String, String> before) {
        Map<String, Set<String>> allowed = new TreeMap<>();
        allowNumber(allowed, request, Priorities.FACTOR_ATTRIBUTE, 0, Priorities.MAX_FACTOR);
        String parent = requested(request, LiteGroup.BIND_TOPIC, "any");
        String problem = Names.topicProblem(parent);
        if (problem != null) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "group [" + request.name() + "]: attribute[" + LiteGroup.BIND_TOPIC + "] refused: " + problem);
        }
        allowed.put(LiteGroup.BIND_TOPIC, Set.of(parent));
        allowed.put(UnorderedRead.CHECK_ATTRIBUTE, Set.of("true", "false"));
        allowed.put(GroupPause.ATTRIBUTE, Set.of("true", "false"));
        allowed.put(TimeToLive.DEAD_LETTER_ATTRIBUTE, Set.of("true", "false"));
        allowed.put(LiteGroup.MODEL, Set.of("Shared", "Exclusive"));
        allowed.put(LiteGroup.RESET_ON_EVICTION, Set.of("true", "false"));
        allowed.put(LiteGroup.RESET_ON_UNSUBSCRIBE, Set.of("true", "false"));
        String wildcard = requested(request, LiteGroup.WILDCARD, "true");
        allowed.put(LiteGroup.WILDCARD, Set.of(wildcard.length() <= LiteTopics.MAX_NAME_CHARS ? wildcard : "true"));
        allowNumber(allowed, request, LiteGroup.QUOTA, -1, Integer.MAX_VALUE);
        allowNumber(allowed, request, LiteGroup.MAX_EVENTS, -1, Integer.MAX_VALUE);
        allowNumber(allowed, request, PopMode.MAX_INFLIGHT, 1, PopMode.MAX_INFLIGHT_LIMIT);
        allowNumber(allowed, request, PopMode.MAX_RUN, 1, PopMode.MAX_RUN_LIMIT);
        allowed.put(PopMode.KEY_PROPERTY, Set.of(requested(request, PopMode.KEY_PROPERTY, "any")));
        allowed.put(PopMode.BROADCAST, Set.of("true", "false"));
        allowed.put(LaneSettings.OF, Set.of(requested(request, LaneSettings.OF, "any")));
        allowed.put(LaneSettings.MATCH, Set.of(requested(request, LaneSettings.MATCH, "any")));
        allowed.put(LaneSettings.CLOSED, Set.of("true", "false"));
        allowNumber(allowed, request, LaneSettings.PERCENT, 0, 100);
        allowNumber(allowed, request, LaneSettings.IDLE_SECONDS, 1, LaneSettings.MAX_IDLE_SECONDS);
        String subject = "group [" + request.name() + "]";
        String backoff = requested(request, RetryBackoff.ATTRIBUTE, "1s");
        try {
            allowed.put(
                    RetryBackoff.ATTRIBUTE, Set.of(RetryBackoff.parse(backoff).text()));
        } catch (IllegalArgumentException invalid) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, subject + ": " + invalid.getMessage());
        }
        Map<String, String> after = AttributeChanges.apply(subject, before, request.attributes(), allowed);
        GroupAttributeSyntax.problemOf(request.name(), before, after).ifPresent(reason -> {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, subject + ": " + reason);
        });
        return after;
    }

    private static void allowNumber(
            Map<String, Set<String>> allowed, GroupConfig request, String name, long min, long max) {
        String value = requested(request, name, Long.toString(min));
        if (!value.matches("-?[0-9]{1,18}") || Long.parseLong(value) < min || Long.parseLong(value) > max) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "group [" + request.name() + "]: attribute[" + name + "] cannot be [" + Quoted.bounded(value)
                            + "]; use a number from " + min + " to " + max);
        }
        allowed.put(name, Set.of(value));
    }

    private static String requested(GroupConfig request, String name, String fallback) {
        return request.attributes()
                .getOrDefault("+" + name, request.attributes().getOrDefault(name, fallback));
    }
}
