package io.pharos.app.apply;

import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.access.SecretText;
import io.pharos.app.cli.AttributeText;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and checks a whole file, and resolves its references to secrets. */
final class ClusterFileReader {

    private final Path directory;
    private final Map<String, String> variables;

    /** The paths of secrets are relative to {@code directory}. */
    ClusterFileReader(Path directory, Map<String, String> variables) {
        this.directory = directory;
        this.variables = variables;
    }

    ClusterFile read(String name, String text) {
        Map<String, YamlValue> sections = YamlValue.parse(name, text)
                .orElseThrow(() -> AdminException.rejected(name + " is empty; 'pharos export' writes an example"))
                .members("topics", "groups", "users", "quotas");
        return new ClusterFile(
                section(sections.get("topics"), ClusterFileReader::topic),
                section(sections.get("groups"), ClusterFileReader::group),
                section(sections.get("users"), this::user),
                optional(sections.get("quotas"), ClusterFileReader::quotas));
    }

    static <T> @Nullable T optional(@Nullable YamlValue value, Function<YamlValue, T> read) {
        return value == null ? null : value.checked(() -> read.apply(value));
    }

    private static <T> @Nullable Map<String, T> section(
            @Nullable YamlValue section, BiFunction<String, YamlValue, T> item) {
        return optional(section, items -> {
            Map<String, T> all = new LinkedHashMap<>();
            items.members().forEach((name, value) -> all.put(name, value.checked(() -> item.apply(name, value))));
            return all;
        });
    }

    private static List<String> texts(@Nullable YamlValue value) {
        return value == null ? List.of() : value.texts();
    }

    private static ClusterFile.Placed<TopicSettings> topic(String name, YamlValue value) {
        ResourceNames.checkTopic(name);
        return placed(value, TopicSettings.KEYS, TopicSettings::read);
    }

    private static ClusterFile.Placed<GroupSettings> group(String name, YamlValue value) {
        ResourceNames.checkGroup(name);
        if (ResourceNames.isSystemGroup(name)) {
            throw value.invalid(name + " is a system group; remove it from the file");
        }
        return placed(value, GroupSettings.KEYS, GroupSettings::read);
    }

    private static <T> ClusterFile.Placed<T> placed(
            YamlValue value, List<String> settings, Function<Map<String, YamlValue>, T> read) {
        Map<String, YamlValue> keys = value.members(Stream.concat(settings.stream(), Stream.of("brokers", "overrides"))
                .toArray(String[]::new));
        Map<String, T> overrides = section(keys.get("overrides"), (broker, own) -> {
            Map<String, YamlValue> merged = new LinkedHashMap<>(keys);
            Map<String, YamlValue> changes = own.members(settings.toArray(String[]::new));
            if (changes.containsKey("queues")) {
                merged.keySet().removeAll(List.of("readQueues", "writeQueues"));
            }
            merged.putAll(changes);
            return read.apply(merged);
        });
        return new ClusterFile.Placed<>(
                value, read.apply(keys), texts(keys.get("brokers")), overrides == null ? Map.of() : overrides);
    }

    /** Null if the key is missing. */
    static @Nullable Map<String, String> attributes(Map<String, YamlValue> keys) {
        return optional(keys.get("attributes"), attributes -> {
            Map<String, String> written = new LinkedHashMap<>();
            attributes.members().forEach((key, value) -> written.put(key, value.text()));
            return AttributeText.normalize(written);
        });
    }

    private ClusterFile.User user(String name, YamlValue value) {
        if (!name.matches("[^\\p{Cc}]{1,128}") || name.isBlank()) {
            throw value.invalid("a user name has 1 to 128 characters, and no control characters");
        }
        Map<String, YamlValue> keys = value.members("secret", "super", "enabled", "rights");
        Map<String, AclEntry> entries = new LinkedHashMap<>();
        for (YamlValue right : keys.containsKey("rights") ? keys.get("rights").items() : List.<YamlValue>of()) {
            AclEntry entry = right.checked(() -> entry(right).requireEffective());
            if (entries.put(entry.policy() + " " + entry.resource(), entry) != null) {
                throw right.invalid(name + " has two entries for " + entry.resource() + "; list all actions in one");
            }
        }
        YamlValue secret = keys.get("secret");
        UserInfo info = new UserInfo(
                name,
                secret == null ? null : secret(secret, name),
                Boolean.TRUE.equals(optional(keys.get("super"), YamlValue::flag)),
                optional(keys.get("enabled"), YamlValue::flag));
        return new ClusterFile.User(value, info, List.copyOf(entries.values()));
    }

    private static AclEntry entry(YamlValue right) {
        Map<String, YamlValue> keys = right.members("allow", "deny", "resource", "from", "policy");
        YamlValue resource = keys.get("resource");
        if (resource == null || keys.containsKey("allow") == keys.containsKey("deny")) {
            throw right.invalid("a right needs a resource, and either allow or deny with its actions");
        }
        List<String> sourceIps = texts(keys.get("from"));
        AddressList unused = AddressList.parse(String.join(",", sourceIps));
        return new AclEntry(
                AclEntry.Policy.parse(optional(keys.get("policy"), YamlValue::text)),
                AclResource.parse(resource.text()),
                texts(keys.get(keys.containsKey("allow") ? "allow" : "deny")).stream()
                        .map(AclAction::parse)
                        .collect(Collectors.toSet()),
                sourceIps,
                keys.containsKey("allow"));
    }

    /** Null if the target of an optional reference is missing. No message shows a value. */
    private @Nullable String secret(YamlValue reference, String user) {
        Map<String, YamlValue> keys = reference.isMap() ? reference.members("env", "file", "optional") : Map.of();
        String variable = optional(keys.get("env"), YamlValue::text);
        Path file = optional(keys.get("file"), path -> directory.resolve(path.text()));
        if ((variable == null) == (file == null)) {
            throw reference.invalid("a secret must be a reference: {env: VARIABLE} or {file: PATH}");
        }
        String secret;
        try {
            secret = file == null ? variables.get(variable) : Files.notExists(file) ? null : TextFiles.read(file);
        } catch (IOException failure) {
            throw reference.invalid("the secret cannot be read: " + failure);
        }
        if (secret == null && !Boolean.TRUE.equals(optional(keys.get("optional"), YamlValue::flag))) {
            throw reference.invalid(
                    file == null ? "the variable " + variable + " is not set" : "the file " + file + " does not exist");
        }
        return secret == null ? null : reference.checked(() -> SecretText.parse(secret, user));
    }

    private static Map<QuotaSubject, ClusterFile.Limits> quotas(YamlValue section) {
        Map<QuotaSubject, ClusterFile.Limits> all = new LinkedHashMap<>();
        section.members("default", "users", "topics", "groups").forEach((kind, value) -> {
            Map<String, YamlValue> subjects =
                    kind.equals("default") ? Map.of(QuotaSubject.DEFAULT_USER.name(), value) : value.members();
            subjects.forEach((name, limits) -> {
                Quota quota = limits.checked(() -> new Quota(subject(kind, name), limits(limits)));
                if (all.put(quota.subject(), new ClusterFile.Limits(limits, quota)) != null) {
                    throw limits.invalid("the default quota appears twice");
                }
            });
        });
        return all;
    }

    private static QuotaSubject subject(String section, String name) {
        return switch (section) {
            case "topics" -> QuotaSubject.topic(name);
            case "groups" -> QuotaSubject.group(name);
            default -> QuotaSubject.user(name);
        };
    }

    private static Map<Limit, Long> limits(YamlValue value) {
        Map<Limit, Long> limits = new EnumMap<>(Limit.class);
        value.members(Stream.of(Limit.values()).map(Limit::key).toArray(String[]::new))
                .forEach((key, amount) ->
                        limits.put(Limit.of(key), amount.checked(() -> QuotaAdmin.parseAmount(amount.text()))));
        if (limits.isEmpty()) {
            throw value.invalid("a quota needs a limit, such as messagesIn: 1000");
        }
        return limits;
    }
}
