package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The preview of a forced election.
 *
 * @param replica the id of the replica to elect
 * @param consequences what is or may be lost, a sentence each; empty if nothing is
 */
public record ForcedElection(String broker, long replica, List<Candidate> replicas, List<String> consequences) {
    private static final Comparator<LogSummary> BY_LOG = Comparator.comparing(LogSummary::hasRecords)
            .thenComparingLong(log -> requireNonNullElse(log.epoch(), 0L))
            .thenComparingLong(LogSummary::end)
            .thenComparing(log -> log.corruptAt() == null)
            .thenComparingLong(log -> -log.start());

    /**
     * A replica that the controller knows.
     *
     * @param log null if it is not running or did not respond
     */
    public record Candidate(
            long id,
            String address,
            boolean inSync,
            @Nullable LogSummary log) {}

    /** A replica with what it reported about itself; nothing if it is down. */
    record Report(GetSyncStateData.Replica member, Map<String, String> runtime) {
        @Nullable
        LogSummary log() {
            return LogSummary.of(runtime);
        }

        LogSummary requireLog() {
            return requireNonNull(log(), "log");
        }

        List<Epoch> epochs() {
            return Epoch.parse(runtime.getOrDefault(RuntimeKeys.LOG_EPOCHS, ""));
        }

        Candidate candidate() {
            return new Candidate(member.id(), member.address(), member.inSync(), log());
        }

        boolean isServing() {
            return "master".equals(runtime.get(RuntimeKeys.ROLE));
        }
    }

    /**
     * Chooses a replica, and compares the others with it.
     *
     * @param wanted null for the running replica with the latest epoch and, among those, the longest log
     */
    static ForcedElection of(String broker, List<Report> reports, @Nullable Long wanted) {
        List<Report> running =
                reports.stream().filter(report -> report.log() != null).toList();
        Report chosen = wanted == null
                ? best(broker, upToDate(running))
                : running.stream()
                        .filter(report -> report.member.id() == wanted)
                        .findFirst()
                        .orElseThrow(() -> AdminException.rejected(
                                broker + " has no running replica " + wanted + "; 'pharos cluster' lists the ids"));
        List<String> consequences = new ArrayList<>();
        LogSummary log = chosen.requireLog();
        if (!log.hasRecords()) {
            consequences.add("Replica " + chosen.member.id()
                    + " is empty, so the group starts without its messages, topics and offsets.");
        } else if (log.corruptAt() != null) {
            consequences.add("Replica " + chosen.member.id() + " has a corrupt record at offset " + log.corruptAt()
                    + ", which may be lost.");
        }
        reports.stream()
                .filter(report -> !report.equals(chosen))
                .map(other -> consequence(chosen, other))
                .filter(Objects::nonNull)
                .forEach(consequences::add);
        if (reports.stream().noneMatch(report -> report.member.inSync())) {
            consequences.add(
                    "The controller has lost its state of this group. Messages that only a replica outside this list has are lost.");
        }
        return new ForcedElection(
                broker,
                chosen.member.id(),
                reports.stream().map(Report::candidate).toList(),
                consequences);
    }

    /** The controller elects no replica whose build is below the group's feature level. */
    private static List<Report> upToDate(List<Report> running) {
        int used = running.stream()
                .mapToInt(report -> Build.parseLevel(report.runtime.get(Build.GROUP_LEVEL_KEY)))
                .max()
                .orElse(Build.BASE_LEVEL);
        return running.stream()
                .filter(report -> Build.from(report.runtime::get).featureLevel() >= used)
                .toList();
    }

    private static Report best(String broker, List<Report> running) {
        List<Report> holders = running.stream()
                .filter(report -> report.requireLog().hasRecords())
                .toList();
        String problem = null;
        if (holders.isEmpty()) {
            problem = "no running replica has any data. Start one that has, or accept an empty group";
        } else if (holders.stream().anyMatch(report -> report.requireLog().epoch() == null)) {
            problem = "a replica runs Apache RocketMQ, which does not report the epoch of its log. Choose one";
        } else if (holders.stream()
                        .flatMap(report -> report.epochs().stream().limit(1))
                        .distinct()
                        .count()
                > 1) {
            Report oldest = holders.stream()
                    .filter(report -> !report.epochs().isEmpty())
                    .min(Comparator.comparingLong(
                                    (Report report) -> report.epochs().get(0).incarnation())
                            .thenComparing(Report::requireLog, BY_LOG.reversed()))
                    .orElseThrow();
            problem = "the logs belong to different groups of that name, and replica " + oldest.member.id()
                    + " has the best log of the oldest one. Choose one";
        }
        if (problem != null) {
            throw AdminException.rejected("no replica of " + broker + " was chosen: " + problem + " with --replica ID");
        }
        // The end of a serving master moves while the replicas are asked.
        return holders.stream()
                .max(Comparator.comparingLong((Report report) ->
                                requireNonNull(report.requireLog().epoch()))
                        .thenComparing(Report::isServing)
                        .thenComparing(Report::requireLog, BY_LOG))
                .orElseThrow();
    }

    /** What the other replica loses; null for nothing. */
    static @Nullable String consequence(Report chosen, Report other) {
        String name = "Replica " + other.member.id();
        LogSummary theirs = other.log();
        if (theirs == null) {
            return name + " is down" + (other.member.inSync() ? " and was in sync" : "")
                    + ". Messages that only it has are lost, even if it returns.";
        }
        if (!theirs.hasRecords() || (chosen.isServing() && other.epochs().equals(chosen.epochs()))) {
            return null;
        }
        if (theirs.epoch() == null || chosen.requireLog().epoch() == null) {
            return name
                    + " cannot be compared, because a replica runs Apache RocketMQ. Messages that only it has are lost.";
        }
        long common = Epoch.commonPoint(
                other.epochs(),
                theirs.end(),
                chosen.epochs(),
                chosen.requireLog().end());
        if (common < 0) {
            return name + " has an unrelated log of " + (theirs.end() - theirs.start())
                    + " bytes. The group no longer serves it; it stays on that disk.";
        }
        if (common >= theirs.end()) {
            return null;
        }
        boolean superseded = theirs.epoch() < chosen.requireLog().epoch();
        return name + " truncates " + (theirs.end() - common) + " bytes from offset " + common
                + (superseded
                        ? ", which a later master had already replaced."
                        : ". They may hold acknowledged messages, which are lost.");
    }
}
