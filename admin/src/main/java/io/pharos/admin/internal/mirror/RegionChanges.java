package io.pharos.admin.internal.mirror;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetMirrorStatus.Status;
import io.pharos.protocol.internal.mirror.PromoteRegion;
import io.pharos.protocol.internal.mirror.SwitchRegion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Makes another region the active one. The servers hold all progress, so every change can be repeated. */
public final class RegionChanges {
    private static final Duration POLL = Duration.ofMillis(50);

    private final AdminClient client;
    private final Duration timeout;

    /** {@code timeout} is for the new master to serve. */
    public RegionChanges(AdminClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /** A group's master after a change. {@code changed} is false if the region was already active. */
    public record Result(String broker, String region, String master, long epoch, boolean changed) {}

    /** Throws with the remedy unless a planned switch can begin or go on. Changes nothing. */
    public void checkSwitch(Mirror mirror, String target) {
        if (!mirror.isActive(target) && mirror.movingTo() == null) {
            requireAdmitted(mirror);
        }
        mirror.requireRegion(target);
        if (mirror.isSuperseded()) {
            throw refusal(mirror, Promotion.SUPERSEDED);
        }
        String moving = mirror.movingTo();
        if (moving != null && !moving.equals(target)) {
            throw refusal(
                    mirror,
                    "a switch to region " + moving + " is under way; wait until it has ended. If that region"
                            + " has failed, take the group back with 'pharos mirror promote " + target + "'");
        }
        if (mirror.isActive(target)) {
            return;
        }
        String unusedLeader = leaderIn(mirror, target);
        if (moving != null) {
            return;
        }
        Map.Entry<String, Status> master = mirror.master()
                .orElseThrow(() -> refusal(
                        mirror,
                        "the active region has no master that responds; if that region is lost,"
                                + " use 'pharos mirror promote " + target + "'"));
        for (String member : master.getValue().report().members()) {
            AdminException failure = mirror.failures().get(member);
            // Such a replica would ignore the seal if it became the master.
            if (failure != null && failure.kind() == AdminException.Kind.REJECTED) {
                throw refusal(mirror, member + " has no mirrorRegion; set the key on every replica");
            }
        }
        client.call(master.getKey(), new SwitchRegion(target, true));
        Partial<List<StandbyCheck.Problem>> differences = new StandbyCheck(client, mirror).compare(target);
        differences.requireComplete();
        if (!differences.value().isEmpty()) {
            throw refusal(mirror, differences.value().get(0).toString());
        }
    }

    /** A standby that denies the operator may deny the applications too, and could be elected. */
    private static void requireAdmitted(Mirror mirror) {
        mirror.standbys().forEach(standby -> {
            AdminException failure = mirror.failures().get(standby.address());
            if (failure != null && failure.hasCode(ResponseCode.NO_PERMISSION)) {
                throw refusal(mirror, "a standby cannot be checked: " + failure.getMessage());
            }
        });
    }

    private String leaderIn(Mirror mirror, String region) {
        try {
            return new ControllerAdmin(client).leader(mirror.controllers(region));
        } catch (AdminException noLeader) {
            throw refusal(mirror, "in region " + region + ", " + noLeader.getMessage());
        }
    }

    private static AdminException refusal(Mirror mirror, String reason) {
        return AdminException.rejected(mirror.name() + " was not changed: " + reason);
    }

    /** Hands a group to a region without losing a message. {@link #checkSwitch} must have passed. */
    public Result switchTo(Mirror mirror, String target) throws InterruptedException {
        if (!mirror.isActive(target) && mirror.movingTo() == null) {
            client.call(mirror.master().orElseThrow().getKey(), new SwitchRegion(target, false));
        }
        return awaitMaster(mirror, target, -1, !mirror.isActive(target));
    }

    /** Carries out a promotion that the operator has confirmed. */
    public Result promote(Mirror mirror, Promotion promotion) throws InterruptedException {
        if (promotion.needed()) {
            client.call(
                    leaderIn(mirror, promotion.region()),
                    new PromoteRegion(mirror.name(), promotion.replica(), promotion.afterTerm()));
        }
        return awaitMaster(mirror, promotion.region(), promotion.afterTerm(), promotion.needed());
    }

    private Result awaitMaster(Mirror mirror, String region, long afterTerm, boolean changed)
            throws InterruptedException {
        long start = client.clock().monotonicNanos();
        Set<String> replicas = new TreeSet<>(mirror.in(region).keySet());
        while (true) {
            Map<String, Status> now = client.gather(replicas, address -> MirrorSearch.read(client, address))
                    .value();
            Map.Entry<String, Status> master = new Mirror(mirror.name(), new TreeMap<>(now), new TreeMap<>(), List.of())
                    .master()
                    .orElse(null);
            if (master == null) {
                // The controllers may have elected a replica that did not respond to the search.
                now.values().forEach(status -> replicas.addAll(status.report().members()));
            }
            String problem =
                    master == null ? "it has no master" : master.getValue().problem();
            if (master != null && ActiveRegion.termOf(master.getValue().report().masterEpoch()) <= afterTerm) {
                problem = "its master is still in the old term";
            }
            if (master != null && problem.isEmpty()) {
                return new Result(
                        mirror.name(),
                        region,
                        master.getKey(),
                        master.getValue().report().masterEpoch(),
                        changed);
            }
            if (client.clock().monotonicNanos() - start > timeout.toNanos()) {
                throw AdminException.rejected("region " + region + " does not serve " + mirror.name() + " yet: "
                        + problem + ". See 'pharos mirror status'. The servers finish a change that has begun;"
                        + " if the old region is still active and not moving, run this command again");
            }
            client.poller().sleep(POLL);
        }
    }
}
