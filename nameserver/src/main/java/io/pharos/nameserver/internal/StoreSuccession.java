package io.pharos.nameserver.internal;

import io.pharos.nameserver.internal.RosterStore.Registrant;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.LostStore;
import io.pharos.protocol.internal.roster.RosterEntry.MasterStore;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a registering master continues its group's log, or brings another one.
 *
 * @param group the entry before the registration
 * @param store the registrant's store id
 */
record StoreSuccession(RosterEntry group, Registrant registrant, String store) {

    /** The record of the registrant as the group's last master. */
    MasterStore master(long nowMillis) {
        MasterStore last = last();
        String change = last == null ? "" : last.change();
        long changedMillis = last == null ? 0 : last.changedMillis();
        if (last != null && replaces(last)) {
            // A restored store shares its start with the lost one, and records its own break.
            change = isRestoreOf(last) ? "" : changeAfter(last);
            changedMillis = nowMillis;
        }
        return new MasterStore(
                store,
                registrant.broker().address(),
                origin(),
                false,
                change,
                changedMillis,
                SupersededStores.afterRegistration(group, store, abandoned(last)));
    }

    /** The store that a fixed master replaces without a reported loss, so that no later change waits for it. */
    private List<String> abandoned(@Nullable MasterStore last) {
        if (last == null || registrant.isElected() || origin() != 0 || !replaces(last)) {
            return List.of();
        }
        return isGivenUp(last) || (registrant.claim().isSecured() && wasStandIn(last)) ? List.of(last.id()) : List.of();
    }

    /** The directory below a mount point serves again whenever the mount fails, with the users that it had the last time. */
    private boolean wasStandIn(MasterStore last) {
        return group.hasLost(store) && last.address().equals(registrant.broker().address());
    }

    private boolean isGivenUp(MasterStore last) {
        return last.isGivenUp() || group.state() != RosterEntry.State.MEMBER;
    }

    /** The store whose messages are unavailable after this registration; null for none. */
    @Nullable
    LostStore lostStore() {
        LostStore lost = group.lostStore();
        if (lost != null) {
            return isReturnOf(lost) ? null : lost;
        }
        MasterStore last = last();
        if (last == null || isGivenUp(last) || !replaces(last)) {
            return null;
        }
        if (last.origin() == 0 || origin() == 0) {
            return new LostStore(last.id(), last.address());
        }
        // An older or a restored log is the operator's remedy for a loss.
        return origin() < last.origin() || registrant.claim().isInherited()
                ? null
                : new LostStore(hex(last.origin()), last.address());
    }

    /** Pharos 1.1 recorded only the stores of the present replicas. */
    private @Nullable MasterStore last() {
        String recorded = group.stores().get(0L);
        return group.master() != null || recorded == null
                ? group.master()
                : new MasterStore(recorded, group.replicas().getOrDefault(0L, ""), 0, false, "", 0, List.of());
    }

    private boolean replaces(MasterStore last) {
        if (last.id().equals(store)) {
            return false;
        }
        if (last.origin() != 0 && origin() != 0) {
            return last.origin() != origin();
        }
        LostStore lost = group.lostStore();
        if (lost != null) {
            // A slave with a fixed role may still have the lost log.
            return isReturnOf(lost) || !registrant.isElected();
        }
        // A promoted slave has copied the last master, which may have taken its id since.
        Collection<String> slaves = group.stores().tailMap(1L).values();
        return !(registrant.isElected() || slaves.contains(store) || slaves.contains(last.id()));
    }

    private boolean isRestoreOf(MasterStore last) {
        LostStore lost = group.lostStore();
        boolean returns = (lost != null && isReturnOf(lost)) || (origin() != 0 && origin() < last.origin());
        return registrant.claim().isInherited() && !returns;
    }

    private boolean isReturnOf(LostStore lost) {
        return lost.id().equals(store) || lost.id().equals(hex(origin()));
    }

    /** Name servers that have seen the same changes derive the same id, so that the broker records one break. */
    private String changeAfter(MasterStore last) {
        byte[] chain = (last.change() + last.id() + store).getBytes(StandardCharsets.UTF_8);
        return hex(UUID.nameUUIDFromBytes(chain).getLeastSignificantBits());
    }

    private long origin() {
        return registrant.claim().origin();
    }

    static String hex(long value) {
        return HexFormat.of().toHexDigits(value);
    }
}
