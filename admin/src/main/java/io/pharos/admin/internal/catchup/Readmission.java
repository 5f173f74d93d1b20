package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.GroupNotes;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.BrokerData;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds a broker group that the name servers refuse until its undrain, and lets it register again. */
public final class Readmission {
    /** A broker that was refused registers again within 30 s. */
    private static final Duration REGISTRATION = Duration.ofSeconds(60);

    private Readmission() {}

    /** The master of a group, registered or refused. */
    public static BrokerClient target(Roster members, String name) {
        if (!members.isOutdated(name)) {
            return members.broker(name);
        }
        return find(members, name)
                .orElseThrow(() -> AdminException.needsOtherCommand(
                        AdminException.Kind.UNREACHABLE,
                        name
                                + " waits for its undrain, and no master of it responds; start its brokers, and if they get no master, run 'pharos broker elect "
                                + name + " --force'"));
    }

    /** The master of a refused group; empty if none runs. Another broker may have its address by now. */
    public static Optional<BrokerClient> find(Roster members, String name) {
        BrokerData registered = members.registrations().get(name);
        String address = registered != null && registered.addresses().containsKey(0L)
                ? registered.addresses().get(0L)
                : members.lastAddressesOf(name).get(0L);
        BrokerClient master = new BrokerClient(
                members.client(), new BrokerRef(members.find(name).orElseThrow().cluster(), name, address, List.of()));
        try {
            return Optional.of(master)
                    .filter(broker -> name.equals(broker.config().values().get("brokerName")));
        } catch (AdminException failure) {
            if (failure.hasCode(ResponseCode.NO_PERMISSION)) {
                throw AdminException.rejected(name
                        + " still has its old users, and denies this caller; give --credentials with the servers' credential. "
                        + failure.getMessage());
            }
            return Optional.empty();
        }
    }

    /** Makes a group a member on each name server, and returns the members once it has registered. */
    public static Roster admit(Roster members, String name, boolean keepsData) {
        if (members.isOutdated(name)) {
            new GroupNotes(members, name).noteAdmission(keepsData);
        }
        members.set(name, RosterEntry.State.MEMBER);
        Predicate<Roster> isListed = now -> now.addressesOf(name).values().stream()
                        .filter(addresses -> addresses.containsKey(0L))
                        .count()
                >= Math.max(1, members.versionsOf(name).count());
        Roster now = Roster.await(members.client(), REGISTRATION, isListed);
        if (!isListed.test(now)) {
            throw AdminException.rejected(
                    name
                            + " is admitted, but has not registered with every name server; start it, and run this command again");
        }
        return now;
    }
}
