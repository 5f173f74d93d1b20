package io.pharos.admin.internal.recovery;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.recovery.RecoveryStep.Kind;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Accepts a new or restored store in place of the one that the name servers have recorded.
 *
 * @param master the replica id of the group's master; 0 with fixed roles
 * @param isChosen whether the operator has chosen that replica. Only they know that the earlier disk is lost, and not just unmounted
 */
record StoreRecovery(Roster roster, String name, long master, boolean isChosen) {
    private static final int MAX_STEPS = 20;

    /** Empty if the master is registered with the recorded store. */
    Optional<RecoveryStep> next() {
        if (roster.isRetired(name)) {
            return Optional.empty();
        }
        if (roster.unconfirmed().contains(name)
                || roster.addressesOf(name).values().stream().noneMatch(addresses -> addresses.containsKey(0L))) {
            return Optional.of(
                    RecoveryStep.waiting(name, "No master is registered. Start it, or see 'pharos doctor'."));
        }
        return roster.find(name).map(RosterEntry::lostStore).map(lost -> step(lost.address()));
    }

    private RecoveryStep step(String earlier) {
        String problem = "The master has another store than the group had at " + earlier + ".";
        if (!isChosen) {
            return choice(
                    problem,
                    "If that store still exists, start its broker with it. To go on with the present one, run 'pharos recover "
                            + name + " --replica " + master + "'.");
        }
        CatchUp plan = CatchUp.of(
                roster,
                roster.broker(name),
                EnumSet.of(CatchUp.Flag.ADD_ALL, CatchUp.Flag.EQUAL_USERS, CatchUp.Flag.ACCEPT_STORE));
        if (plan.hasSources()
                && !new KeyMoves(roster.client())
                        .uncovered(plan.orderedTopics(), Set.of(name))
                        .isEmpty()) {
            return choice(
                    problem,
                    "It lacks ordered topics, whose keys would move out of order. To accept that, run 'pharos broker add "
                            + name + " --accept-store'.");
        }
        List<String> text = new ArrayList<>(
                List.of(problem, "The name servers accept the present one, and it gets what the other groups have."));
        if (!plan.unconfirmed().isEmpty()) {
            text.add("That includes these steps: " + Examples.of(plan.unconfirmed(), MAX_STEPS) + ".");
        }
        return new RecoveryStep(
                name,
                Kind.ACCEPT_STORE,
                List.of(),
                text,
                () -> plan.runInOrder().requireComplete());
    }

    private RecoveryStep choice(String... text) {
        return new RecoveryStep(name, Kind.CHOOSE, List.of(), List.of(text), null);
    }
}
