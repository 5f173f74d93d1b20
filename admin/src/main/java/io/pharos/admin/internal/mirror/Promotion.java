package io.pharos.admin.internal.mirror;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.mirror.GetMirrorStatus.Role;
import io.pharos.protocol.internal.mirror.GetMirrorStatus.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The preview of an unplanned promotion.
 *
 * <p>A promotion of other groups does not change a group whose present master has never had a standby.
 *
 * @param needed false if the region is already active
 * @param replica the id of the replica that becomes the master
 * @param lastRecord when its last record was stored; null if unknown
 * @param consequences what is or may be lost, a sentence each
 * @param afterTerm the new term must be later than this one, which the other region has or may have; -1 for none
 */
public record Promotion(
        String broker,
        String region,
        boolean needed,
        long replica,
        String address,
        @Nullable Instant lastRecord,
        List<String> consequences,
        long afterTerm) {
    /** The problem of a group that {@link Mirror#isSuperseded}. */
    public static final String SUPERSEDED = "the other region was promoted later, and takes over when its brokers"
            + " return; start them, or take the group back with 'pharos mirror promote'";

    private static final Comparator<Status> BY_LOG = Comparator.comparingLong(
                    (Status status) -> status.log().epoch())
            .thenComparingLong(status -> status.log().end());

    /**
     * The previews of all groups. Throws with the remedy if one must not be promoted.
     *
     * @param force whether a region starts a new term if it cannot confirm that it is the active one
     */
    public static List<Promotion> previewAll(List<Mirror> groups, String region, boolean force) {
        groups.forEach(group -> group.requireRegion(region));
        List<Mirror> unconfirmed =
                groups.stream().filter(group -> isUnconfirmed(group, region)).toList();
        for (Mirror group : unconfirmed) {
            // After a disaster, the groups that this region has served all along must not hold up the others.
            if (!force && (unconfirmed.size() == groups.size() || !hasHadStandby(group))) {
                throw refusal(
                        group,
                        "region " + region + " considers itself active, but nothing of the other region responds. If"
                                + " that one was promoted, it takes over when it returns. Give its name servers with"
                                + " -n, or add --force to start a later term");
            }
        }
        return groups.stream()
                .map(group -> preview(group, region, force && unconfirmed.contains(group)))
                .toList();
    }

    /** Whether the region considers itself active, and the other one may have been promoted without its knowledge. */
    private static boolean isUnconfirmed(Mirror mirror, String region) {
        return isSettledIn(mirror, region)
                && mirror.in(region).size() == mirror.statuses().size()
                && mirror.termOutside(region) < 0
                && !wasJustPromoted(mirror);
    }

    private static boolean isSettledIn(Mirror mirror, String region) {
        return mirror.isActive(region) && !isRebuilt(mirror, region) && mirror.movingTo() == null;
    }

    /** A repeated command must not raise the term again, or a later promotion of the other region would lose. */
    private static boolean wasJustPromoted(Mirror mirror) {
        long epoch = mirror.master()
                .map(master -> master.getValue().report().masterEpoch())
                .orElse(0L);
        return epoch > 0 && epoch == ActiveRegion.firstEpochOf(ActiveRegion.termOf(epoch)) && !hasHadStandby(mirror);
    }

    /** Whether a standby has followed the present master. */
    private static boolean hasHadStandby(Mirror mirror) {
        return mirror.standbys().stream().anyMatch(standby -> standby.lagBytes() >= 0);
    }

    private static Promotion preview(Mirror mirror, String region, boolean isForced) {
        boolean isSettled = isSettledIn(mirror, region);
        if (isSettled && !isForced && !mirror.isSuperseded()) {
            List<String> doubt = List.of(
                    "Nothing of the other region responds. If it was promoted meanwhile, repeat this with --force.");
            return new Promotion(
                    mirror.name(), region, false, 0, "", null, isUnconfirmed(mirror, region) ? doubt : List.of(), -1);
        }
        long afterTerm = isForced ? requireNonNull(mirror.active()).term() + 1 : mirror.termOutside(region);
        mirror.master()
                .filter(master -> !master.getValue().report().region().equals(region)
                        && master.getValue().problem().isEmpty())
                .ifPresent(master -> {
                    throw refusal(
                            mirror,
                            "its master at " + master.getKey() + " is reachable and healthy; use 'pharos mirror"
                                    + " switch --to " + region
                                    + "', which loses nothing, or stop that region's brokers first");
                });
        Map.Entry<String, Status> best = mirror.in(region).entrySet().stream()
                .filter(entry -> entry.getValue().report().hasRecords())
                .max(Map.Entry.comparingByValue(Comparator.comparing((Status status) -> status.role() == Role.MASTER)
                        .thenComparing(BY_LOG)))
                .orElseThrow(() -> refusal(mirror, "no running replica in region " + region + " has any record"));
        Status chosen = best.getValue();
        long millis = chosen.log().lastRecordMillis();
        Instant lastRecord = millis < 0 ? null : Instant.ofEpochMilli(millis);
        String givenUp = isSettled ? "Any promotion of the other region" : "The switch to region " + mirror.movingTo();
        List<String> consequences = mirror.isActive(region)
                ? List.of(
                        givenUp + " is given up. If that region has accepted messages, it saves them when it returns.")
                : losses(mirror, chosen, lastRecord);
        return new Promotion(
                mirror.name(), region, true, chosen.id(), best.getKey(), lastRecord, consequences, afterTerm);
    }

    /** Whether the active region has come back without its data. */
    private static boolean isRebuilt(Mirror mirror, String region) {
        return mirror.in(region).values().stream().allMatch(status -> status.role() == Role.STANDBY);
    }

    private static AdminException refusal(Mirror mirror, String reason) {
        return AdminException.rejected(mirror.name() + " was not promoted: " + reason);
    }

    private static List<String> losses(Mirror mirror, Status chosen, @Nullable Instant lastRecord) {
        GetMirrorStatus.Log log = chosen.log();
        List<String> sentences = new ArrayList<>();
        sentences.add(
                "Its log ends at offset " + log.end() + (lastRecord == null ? "" : ", with a record of " + lastRecord)
                        + ". Messages that were acknowledged later are missing until the other region returns.");
        sentences.add(
                log.silentMillis() < 0
                        ? "It has not reached a master since its start, so the missing bytes are unknown."
                        : "It last heard from the master " + log.silentMillis() / 1_000 + " s ago, and lacked "
                                + Math.max(0, log.masterEnd() - log.end()) + " bytes then.");
        if (log.partial()) {
            sentences.add(
                    "Its first copy of the log is unfinished, so its topics and offsets are newer than its messages.");
        }
        Set<String> running = mirror.in(chosen.report().region()).keySet();
        chosen.report().members().stream()
                .filter(member -> !running.contains(member))
                .forEach(member -> sentences.add("The standby at " + member + " is down, and may have a longer log."));
        if (running.size() < chosen.minInSync()) {
            sentences.add("Sends are refused until " + chosen.minInSync() + " replicas run in this region.");
        }
        if (running.size() < mirror.statuses().size()) {
            sentences.add(
                    "Replicas of the other region respond. They may accept messages until they learn of the promotion.");
        }
        sentences.add("Consumer groups resume at their stored offsets, so later work is repeated.");
        return sentences;
    }
}
