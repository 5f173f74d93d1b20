package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.compare.Differences;
import io.pharos.admin.internal.compare.SharedTables;
import io.pharos.admin.internal.doctor.Finding.Check;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds broker groups that differ from each other, or from what the roster has recorded. */
final class MemberChecks {
    private static final int MAX_FINDINGS = 20;
    private static final int MAX_BROKERS = 5;
    private static final String RETRIES = "retries";
    private static final String LIMITS_APACHE = "limitsApacheClients";

    private MemberChecks() {}

    /** Skips brokers that cannot be queried, which other checks report. */
    static List<Finding> examine(AdminClient client, Roster roster, List<BrokerClient> brokers) {
        List<Finding> findings = new ArrayList<>();
        roster.duplicates()
                .forEach(pair -> findings.add(new Finding(
                        Check.DUPLICATE_BROKER,
                        pair.name(),
                        "the brokers at " + pair.address() + " and " + pair.otherAddress()
                                + " both have this name and id " + pair.id()
                                + ", so the routes alternate between their stores",
                        "give one of them another brokerName, and restart it")));

        roster.clones()
                .forEach(clone -> findings.add(
                        new Finding(Check.DUPLICATE_BROKER, clone.name(), clone.problem(), clone.remedy())));
        roster.groups().values().forEach(group -> replacedStore(group).ifPresent(findings::add));
        roster.groups()
                .keySet()
                .forEach(
                        group -> roster.unawareOfRemoval(group)
                                .forEach(
                                        server -> findings.add(
                                                new Finding(
                                                        Check.NAME_SERVERS_DISAGREE,
                                                        server,
                                                        "has missed the removal of " + group
                                                                + ", so sends with that group's ordering keys can fail",
                                                        "run 'pharos broker remove " + group
                                                                + "'; name servers with the setting peers learn such a change by themselves"))));
        findings.addAll(drift(client, brokers, "topic", MemberChecks::topicsOf));
        boolean areAllPharos = !client.gather(
                        brokers, broker -> broker.runtime().isPharos())
                .value()
                .containsValue(false);
        findings.addAll(drift(client, brokers, "group", broker -> groupsOf(broker, areAllPharos)));
        return findings;
    }

    private static Optional<Finding> replacedStore(RosterEntry group) {
        String master = group.replicas().getOrDefault(0L, "");
        return Optional.ofNullable(group.lostStore())
                .map(lost -> new Finding(
                        Check.STORE_REPLACED,
                        group.name(),
                        "the master at " + master + " has another store than the group had at " + lost.address()
                                + ", so the earlier messages are unavailable",
                        (lost.address().equals(master)
                                        ? "restart it with the right disk and storePathRootDir"
                                        : "if it is a new broker, give it another brokerName")
                                + "; if the earlier store is lost, run 'pharos broker add " + group.name()
                                + " --accept-store'"));
    }

    /** The number of queues is left out, because it may differ on purpose. */
    private static Map<String, Map<String, String>> topicsOf(BrokerClient broker) {
        Map<String, Map<String, String>> topics = new TreeMap<>();
        SharedTables.topicsOf(broker, SharedTables.userTopics(broker)).forEach((name, topic) -> {
            Map<String, String> settings = new TreeMap<>(topic.attributes());
            settings.put("permission", Permissions.format(topic.permission()));
            settings.put("ordered", Boolean.toString(topic.order()));
            topics.put(name, settings);
        });
        return topics;
    }

    /** Apache RocketMQ does not store to which clients a retry limit applies, so no command could align that there. */
    private static Map<String, Map<String, String>> groupsOf(BrokerClient broker, boolean areAllPharos) {
        Map<String, Map<String, String>> groups = new TreeMap<>();
        SharedTables.groupsOf(broker).forEach((name, group) -> groups.put(name, settingsOf(group, areAllPharos)));
        return groups;
    }

    private static Map<String, String> settingsOf(GroupConfig group, boolean areAllPharos) {
        Map<String, String> settings = new TreeMap<>(group.attributes());
        settings.put(RETRIES, Integer.toString(group.retryMaxTimes()));
        settings.put("ordered", Boolean.toString(group.consumeMessageOrderly()));
        if (areAllPharos && RetryPolicy.of(group).limitsApacheClients()) {
            settings.put(LIMITS_APACHE, "true");
        }
        return settings;
    }

    private static List<Finding> drift(
            AdminClient client,
            List<BrokerClient> brokers,
            String type,
            Function<BrokerClient, Map<String, Map<String, String>>> table) {
        // By cluster, broker and name.
        Map<String, Map<String, Map<String, Map<String, String>>>> clusters = new TreeMap<>();
        client.gather(brokers.size() > 1 ? brokers : List.<BrokerClient>of(), table)
                .value()
                .forEach((broker, entries) -> clusters.computeIfAbsent(
                                broker.ref().cluster(), first -> new TreeMap<>())
                        .put(broker.name(), entries));
        List<Finding> findings = new ArrayList<>();
        clusters.values()
                .forEach(cluster -> new TreeMap<>(Differences.of(cluster)).forEach((name, byBroker) -> {
                    List<String> differences = differences(byBroker);
                    if (!differences.isEmpty() && findings.size() < MAX_FINDINGS) {
                        findings.add(new Finding(
                                Check.DRIFT,
                                name,
                                "the " + type + " differs between broker groups: " + String.join("; ", differences),
                                remedy(type, name, byBroker),
                                type.equals("group") ? name : null,
                                type.equals("topic") ? name : null));
                    }
                }));
        return findings;
    }

    /** Proposes the settings that most groups have. An attribute cannot be removed, so one that any group has is set on all. */
    private static String remedy(String type, String name, Map<String, Map<String, String>> byBroker) {
        StringBuilder command = new StringBuilder("pharos " + type + " update " + name);
        Set<String> differing = Differences.of(byBroker).keySet();
        byBroker.values().stream()
                .flatMap(settings -> settings.keySet().stream())
                .distinct()
                .sorted()
                .forEach(key -> {
                    List<String> values = byBroker.values().stream()
                            .flatMap(settings -> Stream.ofNullable(settings.get(key)))
                            .toList();
                    String value = Collections.max(
                            values, Comparator.comparingInt(each -> Collections.frequency(values, each)));
                    // Setting a retry limit applies it to Apache RocketMQ's clients too.
                    boolean differs =
                            differing.contains(key) || (key.equals(RETRIES) && differing.contains(LIMITS_APACHE));
                    if (differs && !key.equals(LIMITS_APACHE)) {
                        command.append(
                                switch (key) {
                                    case "permission" -> " --permission " + value;
                                    case "ordered" -> value.equals("true") ? " --ordered" : " --no-ordered";
                                    case RETRIES -> " --max-retries " + value;
                                    default -> " --attribute " + key + "=" + value;
                                });
                    }
                });
        return "run '" + command + "', or the same with other values";
    }

    static List<String> differences(Map<String, Map<String, String>> byBroker) {
        List<String> differences = new ArrayList<>();
        new TreeMap<>(Differences.of(byBroker)).forEach((key, settings) -> {
            Map<String, List<String>> byValue = byBroker.keySet().stream()
                    .collect(Collectors.groupingBy(
                            broker -> settings.getOrDefault(broker, "not set"), TreeMap::new, Collectors.toList()));
            List<String> values = new ArrayList<>();
            byValue.forEach((value, names) -> values.add(value + " on " + Examples.of(names, MAX_BROKERS)));
            differences.add(key + " is " + String.join(" and ", values));
        });
        return differences;
    }
}
