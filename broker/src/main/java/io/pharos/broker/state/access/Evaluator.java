package io.pharos.broker.state.access;

import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.remoting.Connection;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.internal.ProxyAware;
import io.pharos.server.access.Plane;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides whether an account may do something. Immutable. */
final class Evaluator {
    private static final Decision SUPER_USER = new Decision(true, null, "it is a super user");
    private static final Decision UNCHECKED = new Decision(true, null, "authorizationEnabled is off");
    private static final Decision CLIENT_PLANE =
            new Decision(true, null, "the credentialsFile allows it every request of the client plane");
    private static final Decision PLAIN_QUERY = new Decision(true, null, "an ACL 1.0 account may make every query");
    private static final Decision TRACE = new Decision(true, null, "every user may write traces");
    private static final Decision PLAIN_REPLY = new Decision(true, null, "an ACL 1.0 account may reply to requests");
    private static final Decision NO_MATCH = new Decision(false, null, "no entry matches");

    private final boolean authorizing;
    private final AclResource traceTopic;
    private final String replyTopic;

    /** {@code rule} explains a decision that no entry has made. */
    record Decision(boolean allowed, @Nullable AclEntry entry, String rule) {
        String reason() {
            return entry == null ? rule : "the deciding entry is: " + entry;
        }
    }

    Evaluator(boolean authorizing, String traceTopic, String cluster) {
        this.authorizing = authorizing;
        replyTopic = cluster + "_REPLY_TOPIC";
        this.traceTopic = AclResource.of(AclResource.Type.TOPIC, traceTopic);
    }

    boolean isAuthorizing() {
        return authorizing;
    }

    /** Whether an account needs no entry for any request of a plane. */
    boolean isUnrestricted(Account account, Plane plane) {
        return general(account, plane) != null;
    }

    private @Nullable Decision general(Account account, Plane plane) {
        return switch (account.kind()) {
            case SUPER, SERVER -> SUPER_USER;
            case CLIENT_PLANE -> plane == Plane.CLIENT ? CLIENT_PLANE : null;
            case NORMAL -> authorizing ? null : UNCHECKED;
            case PLAIN -> null;
        };
    }

    Decision decide(Account account, Need need, Plane plane, Predicate<AddressList> comesFrom) {
        Decision general = general(account, plane);
        return general == null ? byEntries(account, need, comesFrom) : general;
    }

    /** The decision with authorization on. */
    Decision byEntries(Account account, Need need, Predicate<AddressList> comesFrom) {
        if (account.isSuper()) {
            return SUPER_USER;
        }
        if (account.kind() == Account.Kind.PLAIN && need.isQuery()) {
            return PLAIN_QUERY;
        }
        // A list of names is allowed despite a Deny on some of them, as in Apache RocketMQ.
        AclEntry entry = need.actions().contains(AclAction.LIST)
                ? account.rights().decide(need.resource(), need.actions(), comesFrom)
                : account.rights().decideAll(need.resource(), need.actions(), comesFrom);
        if (entry != null && entry.allow()) {
            return new Decision(true, entry, "");
        }
        Decision implied = need.actions().contains(AclAction.PUB) ? impliedPub(account, need.resource()) : null;
        if (implied != null && account.rights().decide(need.resource(), Set.of(AclAction.PUB), comesFrom) == null) {
            return implied;
        }
        return entry == null ? NO_MATCH : new Decision(false, entry, "");
    }

    /** The decision for a topic that an account may send to unless an entry denies it; null for other resources. */
    private @Nullable Decision impliedPub(Account account, AclResource resource) {
        if (resource.equals(traceTopic)) {
            return TRACE;
        }
        // A client puts its namespace before the reply topic.
        boolean isReply = resource.type() == AclResource.Type.TOPIC
                && (resource.name().equals(replyTopic) || resource.name().endsWith("%" + replyTopic));
        return isReply && account.kind() == Account.Kind.PLAIN ? PLAIN_REPLY : null;
    }

    /** The denial of the first need that is not allowed; null if all are. */
    @Nullable
    Denial deny(Account account, List<Need> needs, Plane plane, Connection connection) {
        for (Need need : needs) {
            Denial denial = denial(account, need, connection, comesFrom -> decide(account, need, plane, comesFrom));
            if (denial != null) {
                return denial;
            }
        }
        return null;
    }

    /** Null if the need is allowed. The reason names the connection's proxy if the client's own address has the right. */
    static @Nullable Denial denial(
            Account account, Need need, Connection connection, Function<Predicate<AddressList>, Decision> decide) {
        Decision decision = decide.apply(connection::comesFrom);
        if (decision.allowed) {
            return null;
        }
        String reason = decision.entry == null ? "no matched policies." : "the decision is deny.";
        if (connection instanceof ProxyAware proxied
                && proxied.proxyHost() != null
                && decide.apply(addresses -> addresses.contains(connection.peer())).allowed) {
            reason += " The client's address is allowed, but its proxy " + proxied.proxyHost() + " is not.";
        }
        return new Denial(Denial.Cause.UNAUTHORIZED, account.name(), need, reason);
    }
}
