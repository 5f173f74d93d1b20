package io.pharos.nameserver.internal;

import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.LostStore;
import io.pharos.protocol.internal.roster.RosterEntry.MasterStore;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.internal.roster.StoreClaim;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stores without which a group has continued: an outdated one that a new store has replaced, and a lost one that the operator has
 * given up. They get no revocation or deletion, so they must not serve again until they are brought up to date.
 */
final class SupersededStores {
    private SupersededStores() {}

    /** Whether a broker brings one of them. An elected master with the group's present log has copied that log since. */
    static boolean contains(RosterEntry group, StoreClaim claim) {
        MasterStore master = group.master();
        return master != null
                && master.superseded().stream().anyMatch(store -> store.equals(claim.id()))
                && (claim.origin() == 0 || claim.origin() != master.origin());
    }

    /** The list after a master with this store was accepted. */
    static List<String> afterRegistration(RosterEntry group, String store) {
        return plus(group, group.state() == State.OUTDATED ? group.stores().values() : List.of(), store);
    }

    /** The record of the master after an operator has set the group's state. */
    static @Nullable MasterStore afterChange(RosterEntry group, State next) {
        MasterStore master = group.master();
        LostStore lost = group.lostStore();
        if (master == null || next != State.MEMBER) {
            return master;
        } else if (group.state() == State.OUTDATED) {
            return master.withSuperseded(List.of());
        }
        return lost == null ? master : master.withSuperseded(plus(group, List.of(lost.id()), master.id()));
    }

    private static List<String> plus(RosterEntry group, Collection<String> added, String present) {
        MasterStore master = group.master();
        return Stream.concat(added.stream(), master == null ? Stream.empty() : master.superseded().stream())
                .filter(store -> !store.equals(present))
                .distinct()
                .limit(RosterStore.MAX_REPLICAS)
                .toList();
    }
}
