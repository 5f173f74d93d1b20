package io.pharos.app.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.app.cli.Terminal;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;

/** Writes the file that describes a cluster. Applying it changes nothing, unless groups differ in a user or a quota. */
final class Exporter {
    private final List<DeclarableState> brokers;
    private final Consumer<String> notices;

    Exporter(List<DeclarableState> brokers, Consumer<String> notices) {
        this.brokers = brokers;
        this.notices = notices;
    }

    static String toYaml(Map<String, Object> file) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.AUTO)
                .setSplitLines(false)
                .build();
        StandardRepresenter representer = new StandardRepresenter(settings) {
            // Invisible characters are printed as escapes, which YAML reads only between double quotes.
            @Override
            protected Node representScalar(Tag tag, String value, ScalarStyle style) {
                return super.representScalar(
                        tag, value, Terminal.safe(value).equals(value) ? style : ScalarStyle.DOUBLE_QUOTED);
            }
        };
        return new Dump(settings, representer).dumpToString(file);
    }

    Map<String, Object> export() {
        Map<String, Object> file = new LinkedHashMap<>();
        file.put("topics", placed(DeclarableState::topics, TopicSettings::describe));
        file.put("groups", placed(DeclarableState::groups, GroupSettings::describe));
        brokers.stream()
                .flatMap(broker -> broker.groups().values().stream())
                .flatMap(group -> GroupSettings.unknownMembers(group).stream())
                .distinct()
                .forEach(member -> notices.accept("the file lacks the setting " + member + " of consumer groups"));
        file.put("users", shared(DeclarableState::users, Exporter::user, name -> "user " + name));
        Map<String, Object> quotas = new LinkedHashMap<>();
        Map<String, Object> users = new TreeMap<>();
        Map<String, Object> topics = new TreeMap<>();
        Map<String, Object> groupQuotas = new TreeMap<>();
        shared(DeclarableState::quotasOrNone, Exporter::limits, subject -> "the quota of " + subject)
                .forEach((subject, limits) -> {
                    if (subject.equals(QuotaSubject.DEFAULT_USER)) {
                        quotas.put("default", limits);
                    } else if (subject.kind() == QuotaSubject.Kind.GROUP) {
                        groupQuotas.put(subject.name(), limits);
                    } else {
                        (subject.kind() == QuotaSubject.Kind.USER ? users : topics).put(subject.name(), limits);
                    }
                });
        quotas.put("users", users);
        quotas.put("topics", topics);
        if (!groupQuotas.isEmpty()) {
            quotas.put("groups", groupQuotas);
        }
        file.put("quotas", quotas);
        return file;
    }

    private <K extends Comparable<K>, T> Map<K, Map<String, Map<String, Object>>> byName(
            Function<DeclarableState, Map<K, T>> table, Function<T, Map<String, Object>> settings) {
        Map<K, Map<String, Map<String, Object>>> all = new TreeMap<>();
        brokers.forEach(broker -> table.apply(broker)
                .forEach((name, item) -> all.computeIfAbsent(name, first -> new LinkedHashMap<>())
                        .put(broker.name(), settings.apply(item))));
        return all;
    }

    /** Items that some groups may lack. The settings in which groups differ go into {@code overrides}. */
    private <T> Map<String, Object> placed(
            Function<DeclarableState, Map<String, T>> table, Function<T, Map<String, Object>> settings) {
        Map<String, Object> section = new LinkedHashMap<>();
        byName(table, settings).forEach((name, byBroker) -> {
            Map<String, Object> common =
                    new LinkedHashMap<>(byBroker.values().iterator().next());
            byBroker.values().forEach(other -> common.entrySet().retainAll(other.entrySet()));
            // One of the two alone would be checked against the default of the other.
            if (common.containsKey("readQueues") != common.containsKey("writeQueues")) {
                common.keySet().removeAll(List.of("readQueues", "writeQueues"));
            }
            Map<String, Map<String, Object>> overrides = new LinkedHashMap<>(byBroker);
            overrides.values().forEach(own -> own.keySet().removeAll(common.keySet()));
            overrides.values().removeIf(Map::isEmpty);
            if (byBroker.size() < brokers.size()) {
                common.put("brokers", new ArrayList<>(byBroker.keySet()));
            }
            if (!overrides.isEmpty()) {
                common.put("overrides", overrides);
            }
            section.put(name, common);
        });
        return section;
    }

    /** Items that all groups should have alike. */
    private <K extends Comparable<K>, T> Map<K, Object> shared(
            Function<DeclarableState, Map<K, T>> table,
            Function<T, Map<String, Object>> settings,
            Function<K, String> label) {
        Map<K, Object> section = new LinkedHashMap<>();
        byName(table, settings).forEach((name, byBroker) -> {
            Map.Entry<String, Map<String, Object>> first =
                    byBroker.entrySet().iterator().next();
            if (byBroker.size() < brokers.size()
                    || Set.copyOf(byBroker.values()).size() > 1) {
                notices.accept(
                        label.apply(name) + " is not the same on all brokers; the file has it as on " + first.getKey());
            }
            section.put(name, first.getValue());
        });
        return section;
    }

    private static Map<String, Object> user(UserDetails user) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put(
                "secret",
                new TreeMap<>(Map.of("file", "secrets/" + URLEncoder.encode(user.name(), UTF_8), "optional", true)));
        settings.put("super", user.user().isSuper());
        settings.put("enabled", user.user().isEnabled());
        settings.put(
                "rights",
                user.entries().stream()
                        .sorted(Comparator.comparing(AclEntry::policy)
                                .thenComparing(entry -> entry.resource().toString()))
                        .map(Exporter::right)
                        .collect(Collectors.toCollection(ArrayList::new)));
        return settings;
    }

    private static Map<String, Object> right(AclEntry entry) {
        Map<String, Object> right = new LinkedHashMap<>();
        right.put(
                entry.allow() ? "allow" : "deny",
                new ArrayList<>(
                        entry.actions().stream().map(AclAction::toString).toList()));
        right.put("resource", entry.resource().toString());
        if (!entry.sourceIps().isEmpty()) {
            right.put("from", new ArrayList<>(entry.sourceIps()));
        }
        if (entry.policy() == AclEntry.Policy.DEFAULT) {
            right.put("policy", "default");
        }
        return right;
    }

    static Map<String, Object> limits(Quota quota) {
        Map<String, Object> limits = new LinkedHashMap<>();
        quota.limits()
                .forEach((limit, value) -> limits.put(limit.key(), value == Limit.UNLIMITED ? "unlimited" : value));
        return limits;
    }
}
