package io.pharos.nameserver.route;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A notification for the members of a broker group: the fields of NOTIFY_MIN_BROKER_ID_CHANGE (905).
 *
 * @param receivers the addresses to notify, without duplicates
 * @param minBrokerId the new smallest id
 * @param minBrokerAddress its address
 * @param offlineBrokerAddress the address of the broker that left; null if a broker joined
 * @param haBrokerAddress the replication address of the broker that joined; null if a broker left
 */
public record MinBrokerIdChange(
        List<String> receivers,
        long minBrokerId,
        String minBrokerAddress,
        @Nullable String offlineBrokerAddress,
        @Nullable String haBrokerAddress) {
    /** Copies the receivers. */
    public MinBrokerIdChange {
        receivers = List.copyOf(receivers);
    }

    /** Returns the notification after a join, or null unless the broker lowers the group's existing smallest id. */
    static @Nullable MinBrokerIdChange afterJoin(RegistrationHeader header, @Nullable Group before, Group now) {
        BrokerIdentity identity = header.identity();
        RouteMember first = before == null ? null : before.first();
        if (first == null || !now.isFirst(identity.brokerId()) || first.id() <= identity.brokerId()) {
            return null;
        }
        List<String> receivers = now.members().stream()
                .filter(member -> now.members().size() == 1 || member.id() != identity.brokerId())
                .map(RouteMember::address)
                .toList();
        return new MinBrokerIdChange(
                receivers, identity.brokerId(), identity.address(), null, header.haServerAddress());
    }

    /** Returns the notification after a broker left, or null if no remaining member has a role. */
    static @Nullable MinBrokerIdChange afterLeave(Group now, String offlineAddress) {
        RouteMember first = now.first();
        return first == null
                ? null
                : new MinBrokerIdChange(
                        now.members().stream().map(RouteMember::address).toList(),
                        first.id(),
                        first.address(),
                        offlineAddress,
                        null);
    }
}
