package io.pharos.nameserver.internal;

import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.remoting.Connection;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A broker whose registration is not decided yet.
 *
 * @param addresses its own address, and those that have one of its aliases in another network
 * @param requireOwner throws unless its credential may use another broker name
 */
public record Applicant(
        BrokerIdentity broker,
        StoreClaim claim,
        Connection connection,
        Set<String> addresses,
        Consumer<String> requireOwner) {}
