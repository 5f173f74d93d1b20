package io.pharos.controller;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Identity;
import io.pharos.protocol.internal.roster.BrokerRoster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a known replica under a new group name. If its group has stopped, that is a rename, which keeps the ids, the epochs and
 * the sync state set. Otherwise the replica is a clone. Confined to the controller's loop.
 */
final class GroupRenames {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRenames.class);

    private final GroupStore store;
    private final Function<String, GroupLeader> leaders;
    private final Executor loop;
    private final Clock clock;

    /** The old and new names of the renames in progress. */
    private final Set<String> moving = new HashSet<>();

    /** By the token that the refused replica shares with a member. */
    private final Map<String, Refusal> refusals = new HashMap<>();

    /** A clone is certain once its original has sent a heartbeat after the first refusal. */
    private record Refusal(long incarnation, long firstNanos, boolean isCertain) {}

    GroupRenames(GroupStore store, Function<String, GroupLeader> leaders, Executor loop, Clock clock) {
        this.store = store;
        this.leaders = leaders;
        this.loop = loop;
        this.clock = clock;
    }

    /** Throws for a clone, and while the replica's group is being renamed. */
    void check(Identity identity) {
        if (store.find(identity.group()) == null && !moving.contains(identity.group())) {
            for (BrokerGroupState group : List.copyOf(store.all())) {
                GroupReplica member = Transitions.memberOf(group, identity);
                if (member != null) {
                    refuseIfClone(group, member, identity);
                    rename(group, identity);
                    throw busy();
                }
            }
        }
        if (moving.contains(identity.group())) {
            throw busy();
        }
    }

    private static RequestFailed busy() {
        return new RequestFailed(ResponseCode.SYSTEM_BUSY, "the group is being renamed");
    }

    private void refuseIfClone(BrokerGroupState group, GroupReplica original, Identity identity) {
        long now = clock.monotonicNanos();
        Contacts contacts = leaders.apply(group.name()).contacts;
        Refusal earlier = refusals.remove(identity.token());
        if (earlier == null || earlier.incarnation != identity.incarnation()) {
            earlier = new Refusal(identity.incarnation(), now, false);
        }
        // A renamed replica has started after the member. This also stops a late heartbeat from undoing a rename.
        boolean isCertain = earlier.isCertain
                || identity.incarnation() <= original.incarnation()
                || contacts.nanosSinceHeartbeat(original, now) < now - earlier.firstNanos;
        if (isCertain
                || group.members().stream()
                        .anyMatch(member ->
                                !member.address().equals(identity.address()) && !contacts.isDead(member, now))) {
            refusals.put(identity.token(), new Refusal(earlier.incarnation, earlier.firstNanos, isCertain));
            BrokerRoster.Clone clone = new BrokerRoster.Clone(identity.group(), identity.address(), group.name());
            throw new RequestFailed(ResponseCode.NO_PERMISSION, clone.problem() + "; " + clone.remedy());
        }
    }

    /** The old group goes first. If the leader fails in between, the replicas wait for a forced election, and never form two groups. */
    private void rename(BrokerGroupState group, Identity identity) {
        if (!moving.add(group.name())) {
            return;
        }
        moving.add(identity.group());
        LOG.info("renaming a broker group from=[{}] to=[{}]", group.name(), identity.group());
        GroupLeader leader = leaders.apply(group.name());
        group.members().forEach(leader.contacts::forget);
        var unused = leader.propose(group, group.withMembers(List.of(), group.minInSync()))
                .thenComposeAsync(
                        removed -> store.find(group.name()) == null
                                ? store.propose(Transitions.rename(group, identity, clock.wallMillis()))
                                : CompletableFuture.allOf(),
                        loop)
                .whenCompleteAsync((done, failure) -> moving.removeAll(Set.of(group.name(), identity.group())), loop);
    }
}
