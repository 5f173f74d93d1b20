package io.pharos.broker.replication.mirror;

import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetRegion.Report;
import io.pharos.server.peer.Peers;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a replica knows of its group's two regions, and the rules that follow from it. The region with the latest term is
 * the active one. A region gets the term after the other one's by a seal in the log, or by an operator's promotion, so the
 * two never use the same term. Runs on the replication loop unless a method says otherwise.
 */
public final class Region {
    private static final Logger LOG = LoggerFactory.getLogger(Region.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration SEARCH_PERIOD = Duration.ofMillis(200);
    private static final Duration SWITCH_PERIOD = Duration.ofMillis(25);

    private final ReplicaContext context;
    private final Settings settings;
    private final MirrorHost host;
    private final StandbyFeed feed;
    private final RegionSurvey survey;

    private Runnable listener = () -> {};
    private volatile @Nullable ActiveRegion active;
    private @Nullable Leader leader;
    private volatile @Nullable String formerLeader;
    private @Nullable String conflict;
    private boolean surveyed;
    private boolean searching;
    private boolean foreignRecords;
    private long timer;

    /**
     * The settings of a region.
     *
     * @param remembered the active region as of the last run; null if it knew none
     */
    public record Settings(
            BrokerIdentity self,
            String name,
            boolean startsAsStandby,
            @Nullable ActiveRegion remembered) {}

    /** The master in the other region. */
    public record Leader(String address, long epoch) {}

    /** {@code peers} must have connections of their own, because a request that times out closes its connection. */
    public Region(ReplicaContext context, Peers peers, Settings settings, MirrorHost host, StandbyFeed feed) {
        this.context = context;
        this.settings = settings;
        this.host = host;
        this.feed = feed;
        active = settings.remembered;
        survey = new RegionSurvey(context, peers, settings.self, host, this::period, this::review);
    }

    public String name() {
        return settings.name;
    }

    public MirrorHost host() {
        return host;
    }

    public StandbyFeed feed() {
        return feed;
    }

    /** Starts the survey. The listener is called whenever an answer of this object may have changed. */
    public void start(Runnable onChange) {
        listener = onChange;
        factsChanged();
    }

    public void stop() {
        timer++;
        survey.stop();
    }

    /** The log has a new seal. */
    public void factsChanged() {
        poll(++timer);
        review();
    }

    private void poll(long number) {
        if (number == timer) {
            survey.poll();
            context.later(isSealed() ? SWITCH_PERIOD : SEARCH_PERIOD, () -> poll(number));
        }
    }

    private Duration period() {
        if (isSealed()) {
            return SWITCH_PERIOD;
        }
        return searching ? SEARCH_PERIOD : PERIOD;
    }

    /** Whether a standby has no session with a master, so that the survey hurries. */
    public void setSearching(boolean value) {
        searching = value;
    }

    /**
     * Whether everybody has been asked once. A replica takes no role before that, because the other region may have been
     * promoted while it was down.
     */
    public boolean hasSurveyed() {
        return surveyed;
    }

    private void review() {
        Collection<Report> reports = survey.reports().values();
        conflict = null;
        reports.forEach(this::learnFrom);
        ActiveRegion known = active;
        if (known != null && isForeign(known)) {
            reports.stream()
                    .filter(report -> known.equals(report.active())
                            && known.name().equals(report.region())
                            && !report.master().isEmpty())
                    .max(Comparator.comparingLong(Report::masterEpoch))
                    .ifPresent(report -> leader = new Leader(report.master(), report.masterEpoch()));
        }
        surveyed |= survey.isComplete();
        listener.run();
    }

    private void learnFrom(Report report) {
        foreignRecords |= report.hasRecords() && !report.region().equals(name());
        ActiveRegion theirs = report.active();
        ActiveRegion known = active;
        if (theirs == null || theirs.equals(known)) {
            return;
        }
        boolean tie = known != null
                && theirs.term() == known.term()
                && !report.master().isEmpty();
        if (known == null || theirs.term() > known.term() || (tie && isForeign(known))) {
            adopt(theirs);
        } else if (tie) {
            conflict = "the regions " + name() + " and " + Quoted.bounded(theirs.name())
                    + " both started as the active one; stop the brokers of one, remove the group from its controllers"
                    + " with 'pharos replica remove --all',"
                    + " and start them with empty directories and mirrorStandby=true";
        }
    }

    /** A sync state set at this region's controllers shows that it has the term of that epoch. */
    public void learnFrom(BrokerGroupState group) {
        ActiveRegion own = new ActiveRegion(name(), ActiveRegion.termOf(group.masterEpoch()));
        ActiveRegion known = active;
        if (!group.syncStateSet().isEmpty() && (known == null || (own.term() >= known.term() && !own.equals(known)))) {
            adopt(own);
        }
    }

    private void adopt(ActiveRegion next) {
        active = next;
        formerLeader = leader == null ? formerLeader : leader.address();
        leader = null;
        LOG.info("active region changed region=[{}] term=[{}]", Quoted.bounded(next.name()), next.term());
        // On the blocking executor, it precedes every change of the log in the new term.
        context.offload(
                () -> {
                    host.remember(next);
                    return true;
                },
                done -> {},
                failure -> LOG.error("active region not stored; check the disk", failure));
    }

    private boolean isForeign(ActiveRegion region) {
        return !region.name().equals(name());
    }

    /**
     * Whether this region may not elect a master.
     *
     * @param group at its controllers; null before their first response
     */
    public boolean isStandby(@Nullable BrokerGroupState group) {
        ActiveRegion known = active;
        if (known != null && isForeign(known)) {
            return true;
        }
        if (group != null && !group.syncStateSet().isEmpty()) {
            return false;
        }
        // A region that was rebuilt from nothing must not found a new group beside the standbys' log.
        return (known == null && settings.startsAsStandby) || (foreignRecords && !hasRecords());
    }

    private boolean hasRecords() {
        return context.log().end() > context.log().start();
    }

    /** The master to follow; null if none is known. It may be down. */
    public @Nullable Leader leader() {
        return leader;
    }

    /** The address of the master that this replica followed in an earlier term; null if none. Thread-safe. */
    public @Nullable String formerLeader() {
        return formerLeader;
    }

    /** The region and the term for which the log is sealed against a master of a term; null if it is not. */
    public @Nullable ActiveRegion sealedAgainst(long term) {
        MirrorFacts.Seal seal = host.facts().seal();
        return seal != null && seal.next().term() > term ? seal.next() : null;
    }

    /** The region to which a switch is under way; null if there is none. Thread-safe. */
    public @Nullable ActiveRegion movingTo() {
        ActiveRegion known = active;
        return known == null ? null : sealedAgainst(known.term());
    }

    private boolean isSealed() {
        ActiveRegion next = movingTo();
        return next != null && isForeign(next);
    }

    /** Whether the log has the seal that grants this region a term, and so every record of the term before. Thread-safe. */
    public boolean isGranted(long term) {
        MirrorFacts.Seal seal = host.facts().seal();
        // A first copy gets the state before the log.
        return seal != null
                && seal.next().equals(new ActiveRegion(name(), term))
                && seal.offset() < context.log().end();
    }

    /** What this replica tells its controllers. */
    public ReplicaHeartbeat.Mirror forHeartbeat(@Nullable BrokerGroupState group) {
        ActiveRegion known = active;
        ActiveRegion next = movingTo();
        long foreign = known != null && isForeign(known) ? known.term() : -1;
        return new ReplicaHeartbeat.Mirror(
                isStandby(group),
                Math.max(restoredTerm(known), next != null && isForeign(next) ? next.term() : foreign),
                next != null && isGranted(next.term()) ? next.term() : 0);
    }

    /**
     * The latest term of a log that is ahead of its group, as after a restore; otherwise -1. A promotion must exceed it, or an
     * old seal would stop the master, and an old disk would take the group back.
     */
    private long restoredTerm(@Nullable ActiveRegion known) {
        long started = host.facts().startedTerm();
        if (started <= (known == null ? 0 : known.term())) {
            return -1;
        }
        ActiveRegion sealed = sealedAgainst(started);
        return sealed == null ? started : sealed.term();
    }

    /** What this replica tells other replicas and tools. Thread-safe. */
    public Report report(@Nullable BrokerGroupState group) {
        ActiveRegion known = active;
        GroupReplica master = group == null ? null : group.master();
        boolean leads = group != null
                && master != null
                && new ActiveRegion(name(), ActiveRegion.termOf(group.masterEpoch())).equals(known);
        return new Report(
                settings.self.name(),
                name(),
                known,
                master != null && leads ? master.address() : "",
                group == null ? 0 : group.masterEpoch(),
                group == null
                        ? List.of()
                        : group.members().stream().map(GroupReplica::address).toList(),
                hasRecords(),
                false);
    }

    /** What an operator must resolve; null if nothing. */
    public @Nullable String conflict() {
        return conflict;
    }

    /** Why a master refuses sends because of {@code mirrorMaxLagSeconds}; null if it does not. Thread-safe. */
    public @Nullable String lagRefusal() {
        Duration limit = host.maxLag();
        ActiveRegion known = active;
        // After a promotion, the limit would wait for the region that has failed.
        if (limit.isZero()
                || known == null
                || host.facts().syncedTerm() != known.term()
                || feed.hasStandbyWithin(limit)
                || host.facts().outside(name()).isEmpty()) {
            return null;
        }
        return "no standby is within mirrorMaxLagSeconds=" + limit.toSeconds()
                + " of the master; see 'pharos mirror status', or lift the limit with 'pharos config set mirrorMaxLagSeconds=0'";
    }

    /** Why the master cannot hand the group to a region now; null if it can. */
    public @Nullable String switchRefusal(String target, int minInSync) {
        List<String> ready = feed.readyIn(target);
        if (ready.size() < minInSync) {
            return "region " + Quoted.bounded(target) + " has " + ready.size() + " standbys that are at most "
                    + StandbyFeed.READY_LAG.toSeconds() + " s behind, and minInSyncReplicas is " + minInSync
                    + "; start them, and wait until 'pharos mirror status' shows no lag";
        }
        if (!host.facts().standbys().keySet().containsAll(ready)) {
            return "the log does not list the standbys yet; try again";
        }
        for (String standby : ready) {
            if (!survey.reports().containsKey(standby)) {
                return "the standby " + Quoted.bounded(standby)
                        + " has not responded to the master; try again, and check that this region can reach it";
            }
        }
        return survey.reports().entrySet().stream()
                .filter(entry -> entry.getValue().region().equals(target)
                        && !entry.getValue().admitsCaller())
                .map(entry -> entry.getKey() + " would refuse this region's replicas as its standbys; add their"
                        + " addresses to its haAllow, or give all brokers a peerAccessKey")
                .findFirst()
                .orElse(null);
    }
}
