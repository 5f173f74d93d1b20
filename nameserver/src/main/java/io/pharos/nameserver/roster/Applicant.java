package io.pharos.nameserver.roster;

import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.internal.roster.StoreClaim;
import java.util.Set;

/**
 * A broker that registers.
 *
 * @param addresses its own address, and those that have one of its aliases in another network
 * @param isElected whether a controller or a migration has given it its role, after checking its log
 * @param hasTopics whether it has other topics than those of every new store
 */
public record Applicant(
        BrokerIdentity broker, StoreClaim claim, Set<String> addresses, boolean isElected, boolean hasTopics) {
    /** The same broker, known to have a copy. */
    public Applicant asCopy() {
        return new Applicant(broker, claim.asClone(), addresses, isElected, hasTopics);
    }

    String name() {
        return broker.brokerName();
    }

    String address() {
        return broker.address();
    }

    boolean isMaster() {
        return broker.brokerId() == 0;
    }
}
