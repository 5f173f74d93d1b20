package io.pharos.controller;

import io.pharos.base.Clock;
import io.pharos.controller.Contacts.Contact;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Identity;
import io.pharos.protocol.internal.mirror.PromoteRegion;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's work for one group: one change at a time, chosen from the latest heartbeats. Runs on the loop. */
final class GroupLeader {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLeader.class);
    private static final long HOLD_NANOS = Duration.ofMillis(400).toNanos();

    /** An operator's election waits this long for the master to resign. */
    private static final long RESIGN_NANOS = Duration.ofMillis(1_500).toNanos();

    private static final long HANDOVER_NANOS = Duration.ofMillis(2_800).toNanos();
    private static final int MAX_REPLICAS = 32;

    final Contacts contacts;
    private final String name;
    private final GroupStore store;
    private final Executor loop;
    private final Clock clock;
    private final GroupHistory history;

    /** Whether a controller remembers an earlier group of this name; null until the controllers are queried. */
    private @Nullable CompletableFuture<Boolean> existed;

    private boolean proposing;
    private boolean ended;
    private @Nullable Handover handover;

    private static final class Handover {
        final long target;
        final boolean force;
        final long fromEpoch;
        final long sinceNanos;
        final CompletableFuture<BrokerGroupState> result = new CompletableFuture<>();
        boolean masterNotified;

        Handover(long target, boolean force, long fromEpoch, long sinceNanos) {
            this.target = target;
            this.force = force;
            this.fromEpoch = fromEpoch;
            this.sinceNanos = sinceNanos;
        }
    }

    GroupLeader(
            String name, GroupStore store, GroupHistory history, Executor loop, Clock clock, long leaderSinceNanos) {
        this.history = history;
        this.name = name;
        this.store = store;
        this.loop = loop;
        this.clock = clock;
        contacts = new Contacts(leaderSinceNanos);
    }

    CompletableFuture<ReplicaHeartbeat.Answer> heartbeat(ReplicaHeartbeat heartbeat, long connectionId) {
        long now = clock.monotonicNanos();
        Identity identity = heartbeat.identity();
        Contact previous = contacts.byToken(identity.token());
        check(identity, previous, now);
        if (previous != null) {
            ReplicaHeartbeat before = previous.heartbeat;
            if (before.identity().incarnation() == identity.incarnation() && before.sequence() > heartbeat.sequence()) {
                throw new RequestFailed(ResponseCode.SYSTEM_BUSY, "a later heartbeat has arrived");
            }
            respond(previous, store.find(name));
            previous.response.completeExceptionally(new RequestFailed(ResponseCode.SYSTEM_BUSY, "superseded"));
        }
        Contact contact = new Contact(heartbeat, connectionId, now);
        contacts.put(contact);
        review();
        return contact.response;
    }

    private void check(Identity identity, @Nullable Contact previous, long now) {
        BrokerGroupState group = store.find(name);
        GroupReplica known = Transitions.memberOf(group, identity);
        if (group != null && !group.cluster().equals(identity.cluster())) {
            throw refusal("group " + name + " belongs to cluster " + group.cluster() + "; choose another brokerName");
        }
        if (known == null) {
            int size = Math.max(
                    contacts.all().size(), group == null ? 0 : group.members().size());
            if (previous == null && size >= MAX_REPLICAS) {
                throw refusal("group " + name + " has " + MAX_REPLICAS + " replicas; remove dead ones with"
                        + " 'pharos replica remove'");
            }
        } else if (identity.incarnation() < known.incarnation()
                || (!known.address().equals(identity.address()) && !contacts.isDead(known, now))) {
            throw refusal("replica " + known.id() + " of " + name + " runs at " + known.address()
                    + " with the same identity; a copied store directory cannot be a new replica, start it empty");
        }
        if (previous != null
                && identity.incarnation() < previous.heartbeat.identity().incarnation()) {
            throw refusal("a later start of this replica has registered");
        }
    }

    private static RequestFailed refusal(String remark) {
        return new RequestFailed(ResponseCode.NO_PERMISSION, remark);
    }

    /** Proposes the next change, and responds to the heartbeats that are due. */
    void review() {
        if (ended) {
            return;
        }
        long now = clock.monotonicNanos();
        BrokerGroupState group = store.find(name);
        finishHandover(group, now);
        BrokerGroupState next = proposing ? null : next(group, now);
        if (next != null) {
            var unused = propose(group, next);
        }
        for (Contact contact : contacts.all()) {
            if (group != null
                    && !contact.response.isDone()
                    && (contact.heartbeat.seenVersion() < group.version()
                            || now - contact.receivedNanos >= HOLD_NANOS
                            || (handover != null && !handover.masterNotified && isMaster(contact, group)))) {
                respond(contact, group);
            }
        }
    }

    CompletableFuture<Void> propose(@Nullable BrokerGroupState group, BrokerGroupState next) {
        proposing = true;
        if (group != null && next.masterEpoch() != group.masterEpoch()) {
            LOG.info(
                    "electing a master group=[{}] from=[{}] to=[{}] epoch=[{}]",
                    name,
                    group.masterId(),
                    next.masterId(),
                    next.masterEpoch());
        }
        return store.propose(next)
                .whenComplete((done, failure) -> loop.execute(() -> {
                    proposing = false;
                    if (failure == null) {
                        review();
                    }
                }));
    }

    private @Nullable BrokerGroupState next(@Nullable BrokerGroupState group, long now) {
        if (group != null && StateRecovery.isOutdated(group, contacts)) {
            LOG.warn(
                    "group state dropped, its replicas know a later one group=[{}] version=[{}]",
                    name,
                    group.version());
            return group.withMembers(List.of(), group.minInSync());
        }
        for (Contact contact : contacts.all()) {
            Identity identity = contact.heartbeat.identity();
            GroupReplica member = Transitions.memberOf(group, identity);
            if (!contact.response.isDone() && (member == null || member.incarnation() < identity.incarnation())) {
                return group == null ? create(contact) : Transitions.register(group, identity, contact.featureLevel());
            }
            // Before any election, so that it knows which members are too old.
            BrokerGroupState leveled = group == null || member == null || member.incarnation() != identity.incarnation()
                    ? null
                    : Transitions.reportLevels(group, member, contact.featureLevel(), contact.usedLevel());
            if (leveled != null) {
                return leveled;
            }
        }
        if (group == null) {
            return null;
        }
        existed = null;
        Election election = new Election(group, contacts, now);
        BrokerGroupState moved = new RegionChange(election).decide();
        if (moved != null) {
            return moved;
        }
        BrokerGroupState recovered = handover == null ? new StateRecovery(election).decide() : null;
        if (recovered != null) {
            return recovered;
        }
        GroupReplica master = group.master();
        Contact current = master == null ? null : contacts.alive(master, now);
        BrokerGroupState elected = handover == null ? election.decide() : handOver(handover, election, current);
        ReplicaHeartbeat.Proposal proposal = current == null ? null : current.heartbeat.proposal();
        if (elected == null
                && proposal != null
                && proposal.masterEpoch() == group.masterEpoch()
                && proposal.setEpoch() == group.setEpoch()) {
            return Transitions.alter(
                    group,
                    proposal.members(),
                    Objects.requireNonNull(current).heartbeat.identity().minInSync());
        }
        return elected;
    }

    /**
     * An empty replica starts no new group under a name that is remembered: a survivor of the old one may still come.
     */
    private @Nullable BrokerGroupState create(Contact contact) {
        Identity identity = contact.heartbeat.identity();
        if (contact.position().lastEpoch() > 0) {
            return Transitions.create(
                    identity, contact.featureLevel(), contact.position().lastEpoch(), clock.wallMillis());
        }
        if (existed == null) {
            existed = history.existed(name);
        }
        return existed.isDone()
                ? Transitions.create(identity, contact.featureLevel(), existed.join() ? 1 : 0, clock.wallMillis())
                : null;
    }

    private static @Nullable BrokerGroupState handOver(Handover wanted, Election election, @Nullable Contact master) {
        GroupReplica target = election.group().member(wanted.target);
        boolean resigned = master == null
                || master.health() != Health.OK
                || election.nowNanos() - wanted.sinceNanos > RESIGN_NANOS;
        if (!resigned
                || target == null
                || election.group().isTooOld(target)
                || election.contacts().alive(target, election.nowNanos()) == null) {
            return null;
        }
        if (election.isElectable(target)) {
            return election.elect(target);
        }
        return wanted.force ? election.appoint(target) : null;
    }

    private void finishHandover(@Nullable BrokerGroupState group, long now) {
        Handover wanted = handover;
        if (wanted == null) {
            return;
        }
        if (group != null && group.masterId() == wanted.target) {
            handover = null;
            wanted.result.complete(group);
        } else if (group == null
                || group.masterEpoch() != wanted.fromEpoch
                || now - wanted.sinceNanos > HANDOVER_NANOS) {
            handover = null;
            wanted.result.completeExceptionally(new RequestFailed(
                    ElectMaster.FAILED, "the election did not complete; check 'pharos cluster' and try again"));
        }
    }

    private static boolean isMaster(Contact contact, BrokerGroupState group) {
        GroupReplica member = Transitions.memberOf(group, contact.heartbeat.identity());
        return member != null && member.id() == group.masterId();
    }

    private void respond(Contact contact, @Nullable BrokerGroupState group) {
        Identity identity = contact.heartbeat.identity();
        GroupReplica member = Transitions.memberOf(group, identity);
        if (group == null
                || member == null
                || member.incarnation() != identity.incarnation()
                || contact.response.isDone()) {
            return;
        }
        Handover wanted = member.id() == group.masterId() ? handover : null;
        if (wanted != null) {
            wanted.masterNotified = true;
        }
        boolean stepDown = wanted != null
                || (member.id() == group.masterId()
                        && new Election(group, contacts, clock.monotonicNanos()).masterShouldResign());
        contact.response.complete(new ReplicaHeartbeat.Answer(member.id(), stepDown, group.withoutTokens()));
    }

    /** An operator's election. Completes once the replica is the master. */
    CompletableFuture<BrokerGroupState> elect(BrokerGroupState group, ElectMaster request) {
        long now = clock.monotonicNanos();
        Election election = new Election(group, contacts, now);
        GroupReplica target = request.brokerId() < 0 ? election.successor() : group.member(request.brokerId());
        String problem = null;
        if (target != null && target.id() == group.masterId()) {
            return CompletableFuture.completedFuture(group);
        } else if (handover != null) {
            problem = "another election is in progress; try again";
        } else if (target == null) {
            problem = request.brokerId() < 0
                    ? "no other replica is alive and in the sync state set"
                    : "there is no replica " + request.brokerId() + "; see 'pharos cluster'";
        } else if (contacts.alive(target, now) == null) {
            problem = "replica " + target.id() + " is not running";
        } else if (election.contactOf(target).heartbeat.mirror().standby()) {
            problem = "replica " + target.id() + " is a standby; use 'pharos mirror switch' or 'pharos mirror promote'";
        } else if (group.isTooOld(target)) {
            problem = "replica " + target.id() + " supports feature level " + target.featureLevel()
                    + ", and the group uses level " + group.featureLevel() + "; upgrade that replica";
        } else if (election.isWorseThanMaster(target)) {
            problem = "replica " + target.id()
                    + " lacks data that the master has; see 'pharos cluster', and wait until it has repaired itself";
        } else if (election.contactOf(target).health() == Health.FAILING && !request.force()) {
            problem = "replica " + target.id() + " reports that it cannot be a master; see 'pharos doctor'";
        } else if (!election.isElectable(target) && !request.force()) {
            problem = "replica " + target.id() + " may lack acknowledged messages; wait until it is in the sync state"
                    + " set, or accept their loss with 'pharos broker elect --force'";
        }
        if (problem != null || target == null) {
            throw new RequestFailed(ElectMaster.FAILED, "no election in " + name + ": " + problem);
        }
        Handover wanted = new Handover(target.id(), request.force(), group.masterEpoch(), now);
        handover = wanted;
        review();
        return wanted.result;
    }

    /** An operator's promotion of this region. Completes once the group has a master in the next term. */
    CompletableFuture<BrokerGroupState> promote(BrokerGroupState group, PromoteRegion request) {
        BrokerGroupState next = new RegionChange(new Election(group, contacts, clock.monotonicNanos()))
                .promote(request.brokerId(), request.afterTerm());
        if (next == null) {
            return CompletableFuture.completedFuture(group);
        }
        return propose(group, next).thenApply(done -> {
            BrokerGroupState now = store.find(name);
            if (now == null || now.masterEpoch() < next.masterEpoch()) {
                throw new RequestFailed(ElectMaster.FAILED, "the group changed meanwhile; try again");
            }
            return now;
        });
    }

    /** This controller is no longer the leader. */
    void end(RequestFailed reason) {
        ended = true;
        contacts.all().forEach(contact -> contact.response.completeExceptionally(reason));
        if (handover != null) {
            handover.result.completeExceptionally(reason);
        }
    }
}
