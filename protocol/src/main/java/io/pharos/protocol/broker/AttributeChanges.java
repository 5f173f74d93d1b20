package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Changes to the attributes of a topic or a group: {@code +name} or {@code name} sets one, {@code -name} removes it.
 * Other attributes are unchanged. Source: Apache RocketMQ's {@code AttributeUtil}, which supports the first and the
 * last form.
 */
public final class AttributeChanges {
    private AttributeChanges() {}

    /**
     * Returns the attributes after the changes.
     *
     * @param what the topic or group, for error messages
     * @param allowed the allowed values by attribute name. Other attributes cannot be set, but repeating an attribute's
     *     current value is always allowed
     * @throws RequestFailed with code 29, naming the attribute and the allowed values
     */
    public static Map<String, String> apply(
            String what, Map<String, String> current, Map<String, String> changes, Map<String, Set<String>> allowed) {
        Map<String, String> changed = new TreeMap<>(current);
        Set<String> named = new HashSet<>();
        changes.forEach((change, value) -> {
            boolean removes = change.startsWith("-");
            String name = removes || change.startsWith("+") ? change.substring(1) : change;
            if (!named.add(name)) {
                throw refused(what, name, "it is named twice");
            }
            if (removes) {
                if (changed.remove(name) == null) {
                    throw refused(what, name, "it is not set, so it cannot be removed");
                }
            } else if (!value.equals(current.get(name))) {
                check(what, name, value, allowed);
                changed.put(name, value);
            }
        });
        return changed;
    }

    private static void check(String what, String name, String value, Map<String, Set<String>> allowed) {
        Set<String> values = allowed.get(name);
        if (values == null) {
            throw refused(
                    what,
                    name,
                    allowed.isEmpty()
                            ? "this broker supports none"
                            : "this broker does not support it; it supports " + new TreeSet<>(allowed.keySet()));
        }
        if (!values.contains(value)) {
            throw refused(
                    what,
                    name,
                    "it cannot be [" + Quoted.bounded(value) + "] on this broker, but one of " + new TreeSet<>(values));
        }
    }

    private static RequestFailed refused(String what, String name, String why) {
        return new RequestFailed(
                ResponseCode.INVALID_PARAMETER, what + ": attribute[" + Quoted.bounded(name) + "] refused: " + why);
    }
}
