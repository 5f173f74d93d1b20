package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.Discovery;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.doctor.Finding.Check;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.namesrv.GetAllTopicList;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.TopicList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Checks name servers, brokers and consumer groups. Changes nothing. A check that cannot run is a finding too. */
public final class Doctor {
    private static final int DEFAULT_DISK_LIMIT = 75;
    private static final int MAX_EXAMPLES = 5;
    private static final Pattern LOCAL_ADDRESS =
            Pattern.compile("(127\\.[\\d.]+|0\\.0\\.0\\.0|localhost|\\[?[0:]*:1]?):\\d+");

    private final AdminClient client;
    private final Discovery discovery;

    public Doctor(AdminClient client) {
        this.client = client;
        this.discovery = new Discovery(client);
    }

    public List<Finding> examine() {
        List<Finding> findings = new ArrayList<>();
        Partial<Map<String, ClusterInfo>> views = discovery.views();
        views.failures()
                .forEach(failure -> findings.add(new Finding(
                        Check.UNREACHABLE,
                        failure.target(),
                        failure.detail(),
                        "start the name server, or correct the address, TLS and credential options")));
        if (views.value().isEmpty()) {
            return findings;
        }
        Set<String> nameServers = views.value().keySet();
        List<BrokerClient> brokers = discovery.brokersOf(views).value();
        if (brokers.isEmpty()) {
            findings.add(new Finding(
                    Check.UNREACHABLE,
                    "cluster",
                    "no broker is registered",
                    "start one with 'pharos broker -n ADDRESSES'"));
        }
        Partial<List<FenceAdmin.Fence>> fences = new FenceAdmin(client).list(nameServers);
        fences.value().forEach(fence -> findings.add(fenced(fence, brokers)));
        Partial<Map<String, Set<String>>> contents = client.gather(
                nameServers,
                address -> contents(address, requireNonNull(views.value().get(address)), fences.value()));
        findings.addAll(disagreements(contents.value()));
        findings.addAll(FailingJobs.ofNameServers(client, nameServers));
        findings.addAll(CertificateChecks.examine(client, nameServers, brokers));
        findings.addAll(OpenControllers.examine(client));
        findings.addAll(QuotaChecks.examine(client, brokers));
        Partial<Map<BrokerClient, List<Finding>>> examined =
                client.gather(brokers, broker -> examineBroker(broker, views.value(), fences.value()));
        examined.value().values().forEach(findings::addAll);
        Partial<List<Finding>> access = AccessChecks.examine(
                client,
                examined.value().keySet().stream()
                        .filter(broker -> broker.ref().master() != null)
                        .toList());
        findings.addAll(access.value());
        Roster roster = Roster.read(client, views.value());
        findings.addAll(ReplicationChecks.examine(roster, views.value()));
        findings.addAll(MemberChecks.examine(client, roster, brokers));
        examined.plus(fences.failures())
                .plus(contents.failures())
                .plus(access.failures())
                .failures()
                .forEach(failure -> findings.add(new Finding(
                        Check.NOT_CHECKED,
                        failure.target(),
                        failure.detail(),
                        "fix the cause and run 'pharos doctor' again")));
        return findings.stream().map(Doctor::explainDenial).distinct().toList();
    }

    /** A server that denies the caller is running, so the remedies for a dead one would do harm. */
    private static Finding explainDenial(Finding finding) {
        return !AdminException.isDenial(finding.problem())
                ? finding
                : new Finding(
                        Check.NOT_CHECKED,
                        finding.subject(),
                        finding.problem(),
                        "the server is running; give --credentials of a user with Get,List on *, and use a host of its allow lists");
    }

    private List<Finding> examineBroker(
            BrokerClient broker, Map<String, ClusterInfo> views, List<FenceAdmin.Fence> fences) {
        List<Finding> findings = new ArrayList<>();
        String master = broker.ref().master();
        if (master != null && isLocal(master) && views.keySet().stream().noneMatch(Doctor::isLocal)) {
            findings.add(new Finding(
                    Check.ADVERTISED_ADDRESS,
                    broker.name(),
                    "advertises " + master + ", which other hosts cannot reach",
                    "set brokerIP1 to an address that clients can reach"));
        }
        Partial<Map<String, List<Finding>>> slaves =
                client.gather(broker.ref().slaves(), address -> storeOfReplica(client, broker.name(), address));
        slaves.value().values().forEach(findings::addAll);
        slaves.failures().forEach(failure -> findings.add(unreachable(broker, failure.detail())));
        if (master == null) {
            // ReplicationChecks reports it.
            return findings;
        }
        try {
            KeyValues config = broker.config();
            BrokerRuntime runtime = broker.runtime();
            findings.addAll(store(broker.name(), runtime, config));
            findings.addAll(StorageChecks.examine(broker, config));
            String remedy = new ApacheFence(config.values()).isSet()
                    ? ReplicationChecks.finishMigration(broker.name())
                    : undrain(broker.name());
            stopWrite(broker, runtime, fences)
                    .ifPresent(problem -> findings.add(new Finding(Check.STOP_WRITE, broker.name(), problem, remedy)));
            findings.addAll(GroupChecks.examine(broker));
        } catch (AdminException failure) {
            if (failure.kind() != AdminException.Kind.UNREACHABLE) {
                throw failure;
            }
            findings.add(unreachable(broker, failure.getMessage()));
        }
        return findings;
    }

    private Optional<String> stopWrite(BrokerClient broker, BrokerRuntime runtime, List<FenceAdmin.Fence> fences) {
        int permission = broker.permission();
        if (!Permissions.canWrite(permission)) {
            return Optional.of("is read-only: brokerPermission=" + permission);
        }
        // A fence and a full disk also make the routes read-only. Each has a finding with its own remedy.
        if (runtime.storeProblem() != null || fences.stream().anyMatch(fence -> fence.isOn(broker.name(), null))) {
            return Optional.empty();
        }
        // On Apache RocketMQ's name server a stop-write shows only in the routes.
        return discovery.nameServersStopping(broker).stream()
                .findFirst()
                .map(address -> "is not writable in the routes of " + address);
    }

    static List<Finding> storeOfReplica(AdminClient client, String group, String address) {
        BrokerClient replica = new BrokerClient(client, new BrokerRef("", group, address, List.of()));
        return store(group + " at " + address, replica.runtime(), replica.config());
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
        findings.addAll(FailingJobs.of(subject, runtime.failingJobs()));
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
                remedy);
    }

    /** The arguments that name a fence on the command line. */
    private static String target(FenceAdmin.Fence fence) {
        return (requireNonNullElse(fence.broker(), "") + (fence.topic() == null ? "" : " --topic " + fence.topic()))
                .strip();
    }

    private static Finding unreachable(BrokerClient broker, String cause) {
        return new Finding(
                Check.UNREACHABLE,
                broker.name(),
                cause,
                "if the broker is running, set brokerIP1 to an address that clients can reach and open its port");
    }

    private static String undrain(String broker) {
        return "if the maintenance is over, run 'pharos undrain " + broker + "'";
    }

    private static boolean isLocal(String address) {
        return LOCAL_ADDRESS.matcher(address).matches();
    }
}
