package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.priority.Priorities;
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
        return AttributeChanges.apply("group [" + request.name() + "]", before, request.attributes(), allowed);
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
