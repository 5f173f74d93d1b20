package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.Availability;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Report;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.doctor.Finding.Check;
import io.pharos.admin.internal.order.SlotProblem;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.LimitWarning;
import io.pharos.protocol.namesrv.GetAllTopicList;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.TopicList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks name servers, brokers and consumer groups. Changes nothing. A check that cannot run is a finding too. */
public final class Doctor {
    private static final int DEFAULT_DISK_LIMIT = 75;
    private static final int MAX_EXAMPLES = 5;
    private static final Pattern LOCAL_ADDRESS =
            Pattern.compile("(127\\.[\\d.]+|0\\.0\\.0\\.0|localhost|\\[?[0:]*:1]?):\\d+");

    private final AdminClient client;

    public Doctor(AdminClient client) {
        this.client = client;
    }

    public List<Finding> examine() {
        return examine(ClusterSnapshot.read(client));
    }

    /** Sentences about what is no fault, but may surprise an operator. */
    public List<String> notes(ClusterSnapshot cluster) {
        List<BrokerClient> responding = cluster.roster().brokers().stream()
                .filter(broker -> reportOf(cluster, broker).isPresent())
                .toList();
        return Stream.concat(
                        inactiveCatalogs(cluster.roster()).stream(),
                        LossChecks.noteOnAbandoned(client, responding).stream())
                .toList();
    }

    private static Optional<Report> reportOf(ClusterSnapshot cluster, BrokerClient master) {
        return cluster.group(master.name())
                .flatMap(group -> group.replica(String.valueOf(master.ref().master())))
                .map(Replica::report);
    }

    /** For each cluster with several running groups and no active catalog, a sentence that says why. */
    private static List<String> inactiveCatalogs(Roster roster) {
        return roster.registrations().values().stream()
                .collect(Collectors.groupingBy(BrokerData::cluster, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .filter(cluster -> cluster.getValue() > 1)
                .flatMap(cluster ->
                        ClusterCatalog.of(Survey.of(roster, new Scope(cluster.getKey(), List.of()), BrokerClient::ref))
                                .obstacle()
                                .map(reason -> "The catalog of " + cluster.getKey()
                                        + " is not active for all broker groups, so a change can fail while one is down: "
                                        + reason)
                                .stream())
                .toList();
    }

    /** While a server runs a Pharos release before 1.5, that is the only finding, because the other checks cannot read its responses. */
    public List<Finding> examine(ClusterSnapshot cluster) {
        List<Finding> unsupported = cluster.unsupportedServers().stream()
                .map(server ->
                        new Finding(Check.OLD_RELEASE, server, "runs a Pharos release before 1.5", Build.upgradePath()))
                .toList();
        return unsupported.isEmpty() ? examineSupported(cluster) : unsupported;
    }

    private List<Finding> examineSupported(ClusterSnapshot cluster) {
        Roster roster = cluster.roster();
        List<Finding> findings = new ArrayList<>();
        roster.unreachable()
                .forEach(failure -> findings.add(Finding.of(
                        failure,
                        Check.UNREACHABLE,
                        "start the name server, or correct the address, TLS and credential options")));
        if (roster.views().isEmpty()) {
            return findings;
        }
        List<BrokerClient> brokers = roster.brokers();
        if (brokers.isEmpty()) {
            findings.add(new Finding(
                    Check.UNREACHABLE,
                    "cluster",
                    "no broker is registered",
                    "start one with 'pharos broker -n ADDRESSES'"));
        }
        cluster.fences().stream()
                .filter(fence -> !isLeftByDrain(roster, fence))
                .forEach(fence -> findings.add(fenced(fence, brokers)));
        Partial<Map<String, Set<String>>> contents = client.gather(
                roster.views().keySet(),
                address -> contents(address, requireNonNull(roster.views().get(address)), cluster.fences()));
        findings.addAll(disagreements(contents.value()));
        findings.addAll(ServerChecks.examine(cluster));
        findings.addAll(OpenControllers.examine(client));
        Map<BrokerClient, Report> masters = new LinkedHashMap<>();
        for (BrokerClient broker : brokers) {
            BrokerGroup group = cluster.group(broker.name()).orElseThrow();
            findings.addAll(examineGroup(cluster, group, broker.ref().master()));
            findings.addAll(HttpChecks.examine(group));
            reportOf(cluster, broker).ifPresent(report -> masters.put(broker, report));
        }
        List<BrokerClient> responding = List.copyOf(masters.keySet());
        findings.addAll(QuotaChecks.examine(client, responding));
        findings.addAll(LaneChecks.examine(client, responding));
        findings.addAll(keyOrder(responding));
        Partial<Map<BrokerClient, List<Finding>>> examined =
                client.gather(responding, broker -> examineMaster(broker, requireNonNull(masters.get(broker))));
        examined.value().values().forEach(findings::addAll);
        Partial<List<Finding>> access = AccessChecks.examine(client, responding);
        findings.addAll(access.value());
        findings.addAll(examineReplication(cluster));
        findings.addAll(NetworkChecks.examine(cluster));
        findings.addAll(DriftChecks.examine(cluster, masters));
        findings.addAll(MirrorChecks.examine(client, cluster));
        findings.addAll(MemberChecks.examine(client, roster, responding));
        examined.plus(cluster.failures().stream()
                        .filter(failure -> roster.views().containsKey(failure.target()))
                        .toList())
                .plus(contents.failures())
                .plus(access.failures())
                .failures()
                .forEach(failure -> findings.add(Finding.notChecked(failure)));
        return findings.stream().distinct().toList();
    }

    /** A group that is refused until its undrain has a finding of its own. */
    private List<Finding> examineReplication(ClusterSnapshot cluster) {
        return ReplicationChecks.examine(
                cluster.members().stream()
                        .filter(group -> !DriftChecks.isRefused(cluster.roster(), group))
                        .toList(),
                cluster.controllers(),
                client::lacksAlias);
    }

    private static List<Finding> examineMaster(BrokerClient broker, Report report) {
        return Stream.of(
                        StorageChecks.examine(broker, report.config()),
                        GroupChecks.examine(broker),
                        LossChecks.examine(broker))
                .flatMap(List::stream)
                .toList();
    }

    /** The fence of a group that was drained and stopped holds up no producer. It ends when a group returns under that name. */
    private static boolean isLeftByDrain(Roster roster, FenceAdmin.Fence fence) {
        String broker = String.valueOf(fence.broker());
        return fence.isOfDrain(broker)
                && roster.isRetired(broker)
                && !roster.registered().contains(broker);
    }

    private static List<Finding> examineGroup(ClusterSnapshot cluster, BrokerGroup group, @Nullable String master) {
        List<Finding> findings = new ArrayList<>();
        String name = group.name();
        if (master != null
                && isLocal(master)
                && !cluster.roster().client().hasAlias(master)
                && cluster.roster().views().keySet().stream().noneMatch(Doctor::isLocal)) {
            findings.add(new Finding(
                    Check.ADVERTISED_ADDRESS,
                    name,
                    "advertises " + master + ", which other hosts cannot reach",
                    "set brokerIP1 to an address that clients can reach"));
        }
        for (Replica replica : group.replicas()) {
            Report report = replica.report();
            if (report != null) {
                String subject = replica.address().equals(master) ? name : name + " at " + replica.address();
                findings.addAll(store(subject, report.runtime(), report.config()));
            } else if (replica.state() == Replica.State.DENIED) {
                findings.add(Finding.denied(name, String.valueOf(replica.problem())));
            } else if (String.valueOf(replica.problem()).contains(GetCatalogStatus.NOT_CAUGHT_UP)) {
                findings.add(new Finding(
                        Check.DRIFT,
                        name,
                        "lacks a change of your own user, so it refuses you at " + replica.address(),
                        "start the other broker groups, or sign this command with the servers' credential"));
            } else if (replica.state() == Replica.State.UNREACHABLE
                    && cluster.roster().client().lacksAlias(replica.address())) {
                findings.add(NetworkChecks.unreachableReplica(name, replica.address()));
            } else if (replica.state() == Replica.State.UNREACHABLE) {
                findings.add(
                        new Finding(
                                Check.UNREACHABLE,
                                name,
                                String.valueOf(replica.problem()),
                                "if the broker is running, set brokerIP1 to an address that clients can reach and open its port"));
            }
        }
        Report report = group.master().map(Replica::report).orElse(null);
        // A fence has a finding of its own.
        boolean isFenced = cluster.fences().stream().anyMatch(fence -> fence.isOn(name, null));
        if (report != null
                && group.sends().status() == Availability.Status.STOPPED
                && !(isFenced && Permissions.canWrite(report.permission()))) {
            String remedy = new ApacheFence(report.config().values()).isSet()
                    ? ReplicationChecks.finishMigration(name)
                    : undrain(name);
            findings.add(new Finding(Check.STOP_WRITE, name, group.sends().reason(), remedy));
        } else if (group.reads().status() == Availability.Status.STOPPED) {
            findings.add(new Finding(
                    Check.STOP_WRITE,
                    name,
                    group.reads().reason(),
                    "run 'pharos config set brokerPermission=6 --broker " + name + "'"));
        }
        return findings;
    }

    /** Checks the local store of one broker process. */
    static List<Finding> store(String subject, BrokerRuntime runtime, KeyValues config) {
        List<Finding> findings = new ArrayList<>();
        disk(subject, runtime, config).ifPresent(findings::add);
        String problem = runtime.storeProblem();
        if (problem != null) {
            findings.add(new Finding(
                    Check.DISK,
                    subject,
                    "cannot accept sends: " + problem,
                    "free space; after an I/O error, repair the disk and restart the broker"));
        }
        if (runtime.corruptMessages() > 0) {
            findings.add(new Finding(
                    Check.DISK,
                    subject,
                    "corrupt messages that consumers have skipped since its start: " + runtime.corruptMessages(),
                    "see their positions in the broker's log, and check or replace the disk"));
        }
        findings.addAll(ServerChecks.failingJobs(subject, runtime.failingJobs()));
        LimitWarning.decode(runtime.stats().values())
                .forEach(warning ->
                        findings.add(new Finding(Check.LIMIT, subject, warning.problem(), warning.remedy())));
        return findings;
    }

    static Optional<Finding> disk(String broker, BrokerRuntime runtime, KeyValues config) {
        Integer used = runtime.diskPercent();
        String key = "diskMaxUsedSpaceRatio";
        long limit = config.has(key) ? config.number(key) : DEFAULT_DISK_LIMIT;
        return used == null || used <= limit
                ? Optional.empty()
                : Optional.of(
                        new Finding(
                                Check.DISK,
                                broker,
                                "disk is " + used + "% full, above " + key + "=" + limit,
                                "free space or lower fileReservedTime; as the disk fills, messages are deleted early and then sends are rejected"));
    }

    private Set<String> contents(String nameServer, ClusterInfo view, List<FenceAdmin.Fence> fences) {
        Set<String> contents = new TreeSet<>();
        view.brokers()
                .forEach((name, data) -> contents.add(
                        "broker " + name + " at " + data.addresses().values()));
        client.read(nameServer, new GetAllTopicList(), TopicList::decode)
                .topics()
                .forEach(topic -> contents.add("topic " + topic));
        fences.stream()
                .filter(fence -> fence.nameServer().equals(nameServer))
                .forEach(fence -> contents.add("fence on " + target(fence)));
        return contents;
    }

    private static List<Finding> disagreements(Map<String, Set<String>> contents) {
        Set<String> all = new TreeSet<>();
        contents.values().forEach(all::addAll);
        List<Finding> findings = new ArrayList<>();
        contents.forEach((address, own) -> {
            List<String> missing =
                    all.stream().filter(item -> !own.contains(item)).toList();
            if (!missing.isEmpty()) {
                findings.add(
                        new Finding(
                                Check.NAME_SERVERS_DISAGREE,
                                address,
                                "lacks what other name servers have: " + Examples.of(missing, MAX_EXAMPLES),
                                "list every name server in each broker's namesrvAddr, and give all of them with -n when you make changes"));
            }
        });
        return findings;
    }

    private static Finding fenced(FenceAdmin.Fence fence, List<BrokerClient> brokers) {
        String remedy = brokers.stream().anyMatch(broker -> fence.isOn(broker.name(), null))
                ? undrain(target(fence))
                : "if the maintenance is over, run 'pharos fence lift " + target(fence) + "'";
        return new Finding(
                        Check.STOP_WRITE,
                        requireNonNullElse(fence.topic(), target(fence)),
                        "fenced on " + fence.nameServer() + " since " + fence.since() + " (" + fence.reason() + ")",
                        remedy)
                .inTopic(fence.topic());
    }

    /** The arguments that name a fence on the command line. */
    private static String target(FenceAdmin.Fence fence) {
        return (requireNonNullElse(fence.broker(), "") + (fence.topic() == null ? "" : " --topic " + fence.topic()))
                .strip();
    }

    private static String undrain(String broker) {
        return "if the maintenance is over, run 'pharos undrain " + broker + "'";
    }

    private static boolean isLocal(String address) {
        return LOCAL_ADDRESS.matcher(address).matches();
    }

    private List<Finding> keyOrder(List<BrokerClient> brokers) {
        return SlotProblem.find(client, brokers).stream()
                .map(found -> new Finding(
                        Finding.Check.KEY_ORDER,
                        found.subject(),
                        found.problem(),
                        found.remedy(),
                        found.group(),
                        found.topic()))
                .toList();
    }
}
