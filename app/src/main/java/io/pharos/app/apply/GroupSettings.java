package io.pharos.app.apply;

import static io.pharos.app.apply.ClusterFileReader.optional;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.admin.internal.group.GroupRecord;
import io.pharos.admin.internal.json.ResultJson;
import io.pharos.app.cli.Terminal;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.backoff.ApacheBackoff;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.retry.RetryPolicy;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;

/**
 * A consumer group's settings in a file.
 *
 * @param members those that the file sets, under their names in the JSON form of {@link GroupConfig}
 * @param attributes null if they stay as they are
 * @param paused null if it stays as it is
 * @param backoff null if it stays as it is, or {@code default}
 * @param limitsApacheClients as in {@link RetryPolicy}; null if it stays as it is, unless the limit changes
 */
record GroupSettings(
        Map<String, Object> members,
        @Nullable Map<String, String> attributes,
        @Nullable Boolean paused,
        @Nullable String backoff,
        @Nullable Boolean limitsApacheClients) {
    private static final String LIMITS_APACHE = "limitsApacheClients";

    /** A key of the file. A rare one is exported only if it differs from its default. */
    private record Key(String name, String member, Function<YamlValue, Object> read, boolean isRare) {
        static Key rare(String member, Function<YamlValue, Object> read) {
            return new Key(member, member, read, true);
        }
    }

    private static final List<Key> TABLE = List.of(
            new Key("maxRetries", "retryMaxTimes", GroupSettings::integer, false),
            new Key("ordered", "consumeMessageOrderly", YamlValue::flag, false),
            new Key("enabled", "consumeEnable", YamlValue::flag, false),
            new Key("broadcast", "consumeBroadcastEnable", YamlValue::flag, false),
            Key.rare("groupRetryPolicy", GroupSettings::retryPolicy),
            Key.rare("retryQueueNums", GroupSettings::integer),
            Key.rare("consumeTimeoutMinute", GroupSettings::integer),
            Key.rare("consumeFromMinEnable", YamlValue::flag),
            Key.rare("notifyConsumerIdsChangedEnable", YamlValue::flag),
            Key.rare("brokerId", GroupSettings::integer),
            Key.rare("whichBrokerWhenConsumeSlowly", GroupSettings::integer),
            Key.rare("groupSysFlag", GroupSettings::integer),
            Key.rare(
                    "subscriptionDataSet",
                    value -> value.items().stream().map(GroupSettings::tree).toList()));

    static final List<String> KEYS = Stream.concat(
                    TABLE.stream().map(Key::name), Stream.of("backoff", LIMITS_APACHE, "attributes", "paused"))
            .toList();

    private static final Map<String, Object> DEFAULTS = Map.copyOf(membersOf(GroupConfig.of("defaults")));

    static GroupSettings read(Map<String, YamlValue> keys) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (Key key : TABLE) {
            Object value = optional(keys.get(key.name), key.read);
            if (value != null) {
                members.put(key.member, value);
            }
        }
        Map<String, String> attributes = ClusterFileReader.attributes(keys);
        boolean hasOtherBackoff = members.containsKey(ApacheBackoff.MEMBER)
                || (attributes != null && attributes.containsKey(RetryBackoff.ATTRIBUTE));
        return new GroupSettings(
                members,
                attributes,
                optional(keys.get("paused"), YamlValue::flag),
                optional(keys.get("backoff"), value -> backoff(value, hasOtherBackoff)),
                optional(keys.get(LIMITS_APACHE), YamlValue::flag));
    }

    private static String backoff(YamlValue value, boolean hasOther) {
        if (value.text().equals(RetryBackoff.DEFAULT)) {
            return value.text();
        }
        if (hasOther) {
            throw value.invalid(
                    "it replaces groupRetryPolicy and the attribute " + RetryBackoff.ATTRIBUTE + "; remove those");
        }
        try {
            return RetryBackoff.parse(value.text()).text();
        } catch (IllegalArgumentException invalid) {
            throw value.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    private static int integer(YamlValue value) {
        return value.text().matches("-[0-9]{1,9}") ? Integer.parseInt(value.text()) : value.count();
    }

    private static Object retryPolicy(YamlValue value) {
        Map<String, YamlValue> keys = value.members("type", "exponentialRetryPolicy", "customizedRetryPolicy");
        YamlValue type = keys.get("type");
        if (type != null && !type.text().matches("EXPONENTIAL|CUSTOMIZED")) {
            throw type.invalid("the type must be EXPONENTIAL or CUSTOMIZED");
        }
        YamlValue exponential = keys.get("exponentialRetryPolicy");
        if (exponential != null) {
            exponential.members("initial", "max", "multiplier").values().forEach(GroupSettings::requireMillis);
        }
        YamlValue customized = keys.get("customizedRetryPolicy");
        if (customized != null) {
            customized.members("next").values().forEach(next -> next.items().forEach(GroupSettings::requireMillis));
        }
        return tree(value);
    }

    private static void requireMillis(YamlValue value) {
        if (!value.text().matches("[0-9]{1,18}")) {
            throw value.invalid("a whole number is expected; times are in milliseconds");
        }
    }

    private static Object tree(YamlValue value) {
        Object tree = new StandardConstructor(LoadSettings.builder().build())
                .constructSingleDocument(Optional.of(value.node()));
        return Objects.requireNonNullElse(tree, Map.of());
    }

    /** JSON is YAML, so both sources give equal maps, lists and numbers. */
    private static Map<String, Object> membersOf(GroupConfig group) {
        Map<String, Object> members = new LinkedHashMap<>();
        String json = Terminal.safeJson(new String(group.encode(), UTF_8));
        ((Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(json))
                .forEach((name, value) -> members.put(String.valueOf(name), value));
        return members;
    }

    /** A file that does not mention the pause must not end one, although it lists the other attributes. The same holds for a closed lane and a backoff. */
    Map<String, String> attributesAfter(GroupConfig before) {
        Map<String, String> wanted = new TreeMap<>(Objects.requireNonNullElse(attributes, before.attributes()));
        if (wanted.containsKey(LaneSettings.OF)) {
            wanted.computeIfAbsent(LaneSettings.CLOSED, before.attributes()::get);
        }
        if (backoff == null) {
            wanted.computeIfAbsent(RetryBackoff.ATTRIBUTE, before.attributes()::get);
        } else {
            wanted.compute(
                    RetryBackoff.ATTRIBUTE, (name, old) -> backoff.equals(RetryBackoff.DEFAULT) ? null : backoff);
        }
        return paused == null && wanted.containsKey(GroupPause.ATTRIBUTE)
                ? wanted
                : GroupPause.with(wanted, Objects.requireNonNullElse(paused, GroupPause.isPaused(before)));
    }

    /** Leaves the attributes as they are. */
    GroupConfig applyTo(GroupConfig before) {
        Map<String, Object> merged = membersOf(before);
        merged.putAll(members);
        GroupConfig after = GroupConfig.decode(ByteBuffer.wrap(ResultJson.encode(merged)));
        return limitsApacheClients == null && after.retryMaxTimes() == before.retryMaxTimes()
                ? after
                : RetryPolicy.withLimit(after, after.retryMaxTimes(), !Boolean.FALSE.equals(limitsApacheClients));
    }

    static Map<String, Object> describe(GroupConfig group) {
        Map<String, Object> members = membersOf(group);
        Map<String, Object> settings = new LinkedHashMap<>();
        for (Key key : TABLE) {
            Object value = members.get(key.member);
            if (value != null && !(key.isRare && value.equals(DEFAULTS.getOrDefault(key.member, List.of())))) {
                settings.put(key.name, value);
            }
        }
        if (GroupPause.isPaused(group)) {
            settings.put("paused", true);
        }
        RetryPolicy policy = RetryPolicy.of(group);
        if (policy.hasLimit() && !policy.limitsApacheClients()) {
            settings.put(LIMITS_APACHE, false);
        }
        Map<String, String> attributes = GroupPause.with(group.attributes(), false);
        String backoff = attributes.remove(RetryBackoff.ATTRIBUTE);
        if (backoff != null) {
            settings.remove(ApacheBackoff.MEMBER);
            settings.put("backoff", backoff);
        }
        settings.put("attributes", attributes);
        return settings;
    }

    /** The members that a newer broker has, and for which a file has no key. */
    static List<String> unknownMembers(GroupConfig group) {
        return GroupRecord.removeFrom(group).others().keySet().stream()
                .filter(member -> !member.equals(RetryPolicy.LIMIT_MEMBER))
                .filter(member -> TABLE.stream().noneMatch(key -> key.member.equals(member)))
                .toList();
    }
}
