package io.pharos.app.apply;

import static io.pharos.app.apply.ClusterFileReader.optional;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.protocol.route.TopicConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A topic's settings in a file. A null value stays as it is.
 *
 * @param exactQueues both numbers, if the file has both. They may then be any that a broker accepts
 */
record TopicSettings(
        TopicChange change,
        @Nullable Queues exactQueues,
        @Nullable Integer sysFlag,
        @Nullable String filterType,
        @Nullable Map<String, String> attributes) {
    static final List<String> KEYS = List.of(
            "queues", "readQueues", "writeQueues", "permission", "ordered", "attributes", "sysFlag", "filterType");

    record Queues(int read, int write) {}

    static TopicSettings read(Map<String, YamlValue> keys) {
        Integer both = optional(keys.get("queues"), YamlValue::count);
        Integer read = optional(keys.get("readQueues"), YamlValue::count);
        Integer write = optional(keys.get("writeQueues"), YamlValue::count);
        Queues exact = read == null || write == null ? null : new Queues(read, write);
        if (exact != null && Math.max(exact.read, exact.write) > TopicChange.MAX_QUEUES) {
            throw AdminException.invalid("the number of queues must be at most " + TopicChange.MAX_QUEUES);
        }
        return new TopicSettings(
                new TopicChange(
                        exact != null ? null : read == null ? both : read,
                        exact != null ? null : write == null ? both : write,
                        optional(keys.get("permission"), TopicSettings::permission),
                        optional(keys.get("ordered"), YamlValue::flag),
                        Map.of()),
                exact,
                optional(keys.get("sysFlag"), YamlValue::count),
                optional(keys.get("filterType"), TopicSettings::filterType),
                ClusterFileReader.attributes(keys));
    }

    private static int permission(YamlValue value) {
        return value.text().matches("[0-9]|1[0-5]") ? value.count() : Permissions.parse(value.text());
    }

    private static String filterType(YamlValue value) {
        if (!value.text().matches("(SINGLE|MULTI)_TAG")) {
            throw value.invalid("filterType must be SINGLE_TAG or MULTI_TAG");
        }
        return value.text();
    }

    /** Leaves the attributes as they are. */
    TopicConfig applyTo(TopicConfig before) {
        TopicConfig topic = change.applyTo(before);
        return new TopicConfig(
                topic.name(),
                exactQueues == null ? topic.readQueues() : exactQueues.read,
                exactQueues == null ? topic.writeQueues() : exactQueues.write,
                topic.permission(),
                requireNonNullElse(sysFlag, topic.sysFlag()),
                topic.order(),
                requireNonNullElse(filterType, topic.filterType()),
                topic.attributes());
    }

    /** The keys that describe a topic. Rare ones appear only if they differ from their default. */
    static Map<String, Object> describe(TopicConfig topic) {
        Map<String, Object> settings = new LinkedHashMap<>();
        if (topic.readQueues() == topic.writeQueues() && topic.readQueues() > 0) {
            settings.put("queues", topic.readQueues());
        } else {
            settings.put("readQueues", topic.readQueues());
            settings.put("writeQueues", topic.writeQueues());
        }
        String permission = Permissions.format(topic.permission());
        settings.put(
                "permission", Permissions.parse(permission) == topic.permission() ? permission : topic.permission());
        settings.put("ordered", topic.order());
        settings.put("attributes", new TreeMap<>(topic.attributes()));
        TopicConfig defaults = TopicAdmin.defaults(topic.name());
        if (topic.sysFlag() != defaults.sysFlag()) {
            settings.put("sysFlag", topic.sysFlag());
        }
        if (!topic.filterType().equals(defaults.filterType())) {
            settings.put("filterType", topic.filterType());
        }
        return settings;
    }
}
