package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Report;
import io.pharos.admin.internal.doctor.Finding.Check;
import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.MirrorSummary;
import io.pharos.admin.internal.mirror.StandbyCheck;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mirror.GetMirrorStatus.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds what would keep a group from moving to its other region, or would be lost by that. */
final class MirrorChecks {
    private static final double MAX_LAG_SECONDS = 60;

    private MirrorChecks() {}

    static List<Finding> examine(AdminClient client, ClusterSnapshot cluster) {
        List<Finding> findings = new ArrayList<>();
        for (Mirror mirror : MirrorSearch.among(cluster)) {
            findings.addAll(examine(mirror));
            mirror.regions().stream().filter(region -> !mirror.isActive(region)).forEach(region -> {
                findings.addAll(controllers(client, mirror, region));
                findings.addAll(settings(client, mirror, region));
                findings.addAll(stores(client, mirror, region));
            });
        }
        return findings;
    }

    /** Standbys are in no route, so the check of the registered brokers misses them. */
    private static List<Finding> stores(AdminClient client, Mirror mirror, String region) {
        List<String> standbys = mirror.statuses().entrySet().stream()
                .filter(entry -> entry.getValue().report().region().equals(region))
                .map(Map.Entry::getKey)
                .toList();
        return client
                .gather(standbys, address -> {
                    Report report = Report.read(BrokerClient.at(client, mirror.name(), address), false);
                    return Doctor.store(mirror.name() + " at " + address, report.runtime(), report.config());
                })
                .value()
                .values()
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    private static List<Finding> settings(AdminClient client, Mirror mirror, String region) {
        return new StandbyCheck(client, mirror)
                .compare(region).value().stream()
                        .map(found -> new Finding(
                                found.concernsAccess() ? Check.ACCESS : Check.MIRROR,
                                mirror.name() + " at " + found.address(),
                                found.problem(),
                                found.remedy()))
                        .toList();
    }

    private static List<Finding> controllers(AdminClient client, Mirror mirror, String region) {
        return new ControllerAdmin(client)
                .voters(mirror.controllers(region)).stream()
                        .filter(voter -> !voter.isHealthy())
                        .map(
                                voter -> new Finding(
                                        Check.CONTROLLER,
                                        voter.address(),
                                        "in the standby region " + region + ": "
                                                + requireNonNullElse(voter.problem(), "it knows no leader"),
                                        "start the name servers of that region; a switch or a promotion needs a majority of its controllers"))
                        .toList();
    }

    private static List<Finding> examine(Mirror mirror) {
        MirrorSummary group = MirrorSummary.of(mirror);
        List<Finding> findings = new ArrayList<>();
        Optional.ofNullable(examineGroup(group)).ifPresent(findings::add);
        for (MirrorSummary.Replica replica : group.replicas()) {
            String subject = group.broker() + " at " + replica.address();
            String problem = replica.problem();
            boolean isStandby = !Objects.equals(replica.region(), group.activeRegion());
            AdminException failure = mirror.failures().get(replica.address());
            // ReplicationChecks reports the slaves of the active region.
            if (failure != null && failure.hasCode(ResponseCode.NO_PERMISSION)) {
                findings.add(Finding.denied(subject, failure.getMessage()));
            } else if (problem != null && (isStandby || replica.role() == Role.MASTER)) {
                findings.add(new Finding(
                        Check.MIRROR,
                        subject,
                        problem,
                        replica.role() == null
                                ? "start it; if it is gone for good, run 'pharos mirror remove " + group.broker() + " "
                                        + replica.address() + "'"
                                : "see this broker's log, and check that the regions can reach each other"));
            }
            if (replica.savedTailBytes() > 0) {
                findings.add(new Finding(
                        Check.MIRROR,
                        subject,
                        "has saved " + replica.savedTailBytes() + " bytes of messages that the active region lacks",
                        "list them with 'pharos mirror recover " + group.broker()
                                + "', and add --resend or --discard"));
            }
        }
        return findings;
    }

    private static @Nullable Finding examineGroup(MirrorSummary group) {
        Double lag = group.lagSeconds();
        if (group.movingTo() != null) {
            return finding(
                    group,
                    "is moving to region " + group.movingTo() + ", and accepts no messages until then",
                    "start that region's standbys and controllers, or take the group back with 'pharos mirror promote "
                            + group.activeRegion() + "'");
        }
        if (group.replicas().stream().noneMatch(replica -> replica.role() == Role.MASTER)) {
            return finding(
                    group,
                    "has no master in its active region " + requireNonNullElse(group.activeRegion(), "(unknown)"),
                    "if that region is lost, run 'pharos mirror promote' with the name of the other one");
        }
        if (lag == null) {
            return finding(
                    group,
                    "has no standby, so it would be lost with its region",
                    "start brokers with mirrorStandby=true in the other region, and see their logs");
        }
        return lag <= MAX_LAG_SECONDS
                ? null
                : finding(
                        group,
                        "has no standby that is less than " + lag.longValue() + " s behind",
                        "check the link between the regions, and the standbys' disks");
    }

    private static Finding finding(MirrorSummary group, String problem, String remedy) {
        return new Finding(Check.MIRROR, group.broker(), problem, remedy);
    }
}
