package io.pharos.nameserver.internal;

import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.LostStore;
import io.pharos.protocol.internal.roster.RosterEntry.MasterStore;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.internal.roster.StoreClaim;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stores without which a group has continued: a retired or outdated one that another store has replaced, a lost one that the
 * operator has given up, and one that stood in for a secured broker's disk. They get no revocation or deletion, so they must not
 * serve again until they are brought up to date.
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

    /** Whether an elected master brings a log that the operator has given up. Such a log is listed by its origin. */
    static boolean containsLogOf(RosterEntry group, Applicant applicant) {
        MasterStore master = group.master();
        long origin = applicant.claim().origin();
        return master != null
                && applicant.broker().brokerId() == 0
                && origin != 0
                && origin != master.origin()
                && master.superseded().contains(StoreSuccession.hex(origin));
    }

    /** The other group that has continued without a broker's store. A disk that it only had by mistake may return to its own group. */
    static Optional<RosterEntry> formerGroup(List<RosterEntry> groups, String name, StoreClaim claim) {
        boolean isOwn = groups.stream()
                .filter(group -> group.name().equals(name))
                .anyMatch(group -> group.stores().containsValue(claim.id()) || group.hasLost(claim.id()));
        // The entry that a rename leaves has no replicas, and decides only for its own name.
        return groups.stream()
                .filter(group -> !isOwn
                        && !group.name().equals(name)
                        && !group.replicas().isEmpty())
                .filter(group -> !(group.cluster() + "/" + name).equals(group.formerName()))
                .filter(group -> contains(group, claim))
                .findFirst();
    }

    /** The list after a master with this store was accepted, in place of the {@code abandoned} ones. */
    static List<String> afterRegistration(RosterEntry group, String store, List<String> abandoned) {
        return plus(group, group.state() == State.OUTDATED ? group.stores().values() : abandoned, store);
    }

    /**
     * The record of the master after an operator has set the group's state. Every state gives up a lost store.
     *
     * @param isAdmitted selects the stores that were brought up to date, if this change admits an outdated group
     */
    static @Nullable MasterStore afterChange(RosterEntry group, State next, Predicate<String> isAdmitted) {
        MasterStore master = group.master();
        LostStore lost = group.lostStore();
        if (master == null) {
            return null;
        } else if (group.state() == State.OUTDATED && next == State.MEMBER) {
            List<String> remaining =
                    master.superseded().stream().filter(isAdmitted.negate()).toList();
            // If the operator admits an earlier store, the one that stood in for it is no loss.
            return master.superseded().isEmpty() ? master : master.givenUp().withSuperseded(remaining);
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
