package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.AccessSettings;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.compare.Differences;
import io.pharos.admin.internal.compare.SharedTables;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.route.KvTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds broker groups of one cluster that decide differently, and access control that protects less than it seems to. */
final class AccessChecks {
    private static final int MAX_EXAMPLES = 5;

    private AccessChecks() {}

    /** {@code brokers} are the groups that have a master which responds. */
    static Partial<List<Finding>> examine(AdminClient client, Collection<BrokerClient> brokers) {
        List<Finding> findings = new ArrayList<>();
        Map<String, String> modes = new TreeMap<>();
        List<String> replicas = brokers.stream()
                .flatMap(broker -> Stream.concat(Stream.of(broker.ref().address()), broker.ref().slaves().stream()))
                .toList();
        // Other checks report a replica that does not respond.
        client.gather(
                        replicas,
                        address -> client.read(address, new GetBrokerRuntimeInfo(), KvTable::decode)
                                .table())
                .value()
                .forEach((address, info) -> {
                    Optional.ofNullable(info.get(RuntimeKeys.ACCESS_MODE)).ifPresent(mode -> modes.put(address, mode));
                    if (!info.getOrDefault(RuntimeKeys.UNREADABLE_SECRETS, "0").equals("0")) {
                        findings.add(
                                finding(
                                        address,
                                        "cannot decrypt the secrets of " + info.get(RuntimeKeys.UNREADABLE_SECRETS)
                                                + " users, who cannot sign in there",
                                        "give it the userKeyFile of its group and restart it; if the key is lost, run 'pharos user rotate' for each user"));
                    }
                });
        client.gather(brokers, broker -> laxerReplicas(client, broker.ref(), modes))
                .value()
                .values()
                .forEach(findings::addAll);
        if (modes.values().stream().allMatch("off"::equals)) {
            return new Partial<>(findings, List.of());
        }
        findings.addAll(modes(modes));
        findings.addAll(openNameServers(client));
        Partial<Map<BrokerClient, Optional<List<UserDetails>>>> listed = client.gather(brokers, AccessChecks::usersOf);
        Map<BrokerClient, List<UserDetails>> users = new LinkedHashMap<>();
        listed.value().forEach((broker, known) -> known.ifPresent(list -> users.put(broker, list)));
        users.keySet().stream()
                .collect(Collectors.groupingBy(broker -> broker.ref().cluster(), TreeMap::new, Collectors.toList()))
                .values()
                .forEach(cluster -> cluster.stream()
                        .skip(1)
                        .forEach(other -> compare(cluster.get(0), other, users).ifPresent(findings::add)));
        return new Partial<>(findings, listed.failures());
    }

    /** Empty if they are unknown, because Apache RocketMQ lists no account of its ACL 1.0 files as a user. */
    private static Optional<List<UserDetails>> usersOf(BrokerClient broker) {
        List<UserDetails> users = BrokerUsers.of(broker).list();
        return users.isEmpty() && new AccessSettings(broker.config()).hasAcl1() ? Optional.empty() : Optional.of(users);
    }

    /** Compares the master with each slave. Apache RocketMQ has no mode, and another mode has a finding of its own. */
    private static List<Finding> laxerReplicas(AdminClient client, BrokerRef group, Map<String, String> modes) {
        String master = group.address();
        String mode = modes.get(master);
        List<Finding> findings = new ArrayList<>();
        for (String slave : group.slaves()) {
            if (mode != null && mode.equals(modes.get(slave))) {
                AccessSettings ofMaster = settings(client, group, master);
                AccessSettings ofSlave = settings(client, group, slave);
                laxer(slave, master, ofSlave.laxerThan(ofMaster)).ifPresent(findings::add);
                laxer(master, slave, ofMaster.laxerThan(ofSlave)).ifPresent(findings::add);
            }
        }
        return findings;
    }

    private static AccessSettings settings(AdminClient client, BrokerRef group, String address) {
        return new AccessSettings(BrokerClient.at(client, group.name(), address).config());
    }

    private static Optional<Finding> laxer(String replica, String other, List<String> settings) {
        return settings.isEmpty()
                ? Optional.empty()
                : Optional.of(finding(
                        replica,
                        "admits callers that the replica " + other + " denies, because it has "
                                + String.join(", ", settings),
                        "give all replicas of the group the same security settings, and restart those that change"));
    }

    private static List<Finding> modes(Map<String, String> modes) {
        List<Finding> findings = new ArrayList<>();
        modes.forEach((address, mode) -> {
            if (mode.equals("report-only")) {
                findings.add(finding(
                        address,
                        "serves the requests that access control would deny",
                        "once 'pharos acl denials' shows nothing new, run 'pharos config set accessReportOnly=false'"));
            } else if (!mode.equals("enforced") && (modes.containsValue("enforced") || mode.equals("off"))) {
                findings.add(finding(
                        address,
                        "checks less than other brokers: its access control is " + mode,
                        "give all brokers the same authenticationEnabled and authorizationEnabled"));
            }
        });
        return findings;
    }

    private static List<Finding> openNameServers(AdminClient client) {
        return new ConfigAdmin(client)
                .ofNameServers(List.of()).value().stream()
                        .filter(config -> config.has("brokerAllow") && OpenControllers.admitsEveryBroker(config))
                        .map(
                                config -> finding(
                                        config.server(),
                                        "any host can register as a broker there, and so receive the clients' messages",
                                        "set authenticationEnabled=true and the servers' innerClientAuthenticationCredentials on each name server"))
                        .toList();
    }

    private static Optional<Finding> compare(
            BrokerClient first, BrokerClient other, Map<BrokerClient, List<UserDetails>> users) {
        Map<String, UserDetails> expected = byName(Objects.requireNonNull(users.get(first)));
        Map<String, UserDetails> actual = byName(Objects.requireNonNull(users.get(other)));
        // Apache RocketMQ lists the servers' credential as a user, and no command copies it.
        Stream.of(first, other)
                .flatMap(broker -> BrokerUsers.superCredentials(Objects.requireNonNull(users.get(broker))).stream())
                .forEach(name -> {
                    expected.remove(name);
                    actual.remove(name);
                });
        List<String> differences = Differences.of(
                        Map.of(first, expected, other, actual), (one, two) -> BrokerUsers.difference(one, two) == null)
                .keySet()
                .stream()
                .sorted()
                .map(name -> {
                    UserDetails one = expected.get(name);
                    UserDetails two = actual.get(name);
                    String difference = one == null || two == null
                            ? "only on " + (one == null ? other : first).name()
                            : BrokerUsers.difference(one, two);
                    return name + " (" + difference + ")";
                })
                .toList();
        boolean inFiles = Stream.concat(expected.values().stream(), actual.values().stream())
                .noneMatch(BrokerUsers::isUser);
        if (differences.isEmpty()) {
            return Optional.empty();
        }
        boolean isFirstComplete = expected.keySet().containsAll(actual.keySet());
        return Optional.of(finding(
                other.name(),
                "its users differ from those of " + first.name() + ": " + Examples.of(differences, MAX_EXAMPLES),
                inFiles
                        ? "give all brokers aclEnable=true and the same ACL 1.0 files; no command copies their accounts"
                        : isFirstComplete ? remedy(first, other) : remedy(other, first)));
    }

    private static String remedy(BrokerClient source, BrokerClient target) {
        return "repeat the last 'pharos user' or 'pharos acl' command, or copy users that are missing, and were not deleted, with 'pharos broker copy-metadata "
                + source + " " + target + "'";
    }

    private static Map<String, UserDetails> byName(List<UserDetails> users) {
        return SharedTables.byName(
                users.stream().filter(user -> !user.source().equals("credentials")), UserDetails::name);
    }

    private static Finding finding(String subject, String problem, String remedy) {
        return new Finding(Finding.Check.ACCESS, subject, problem, remedy);
    }
}
