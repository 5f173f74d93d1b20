package io.pharos.broker.replication.stream;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.access.AccessRules;
import io.pharos.server.access.Plane;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.peer.PeerHosts;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides who gets the log and counts as a copy: addresses in {@code haAllow}, and the group's members. Anybody may be
 * able to register as a member, so that alone gives no more than a consumer at that address could read. Lookups block.
 */
public final class SlaveAdmission {
    private final BrokerConfig config;
    private final AccessRules rules;
    private final AddressList listed;
    private final SlaveProofs proofs;
    private final RefusalListener listener;

    /** Is notified when a caller is refused while the group has registered slaves, so that it may be one of them. */
    public interface RefusalListener {
        void refused(String host);
    }

    /** With {@code proofs}, a registered slave that connects from another address proves who it is. */
    public SlaveAdmission(BrokerConfig config, AccessRules rules, SlaveProofs proofs, RefusalListener listener) {
        this.proofs = proofs;
        this.listener = listener;
        this.config = config;
        this.rules = rules;
        listed = AddressList.parse(config.get(ReplicationKeys.HA_ALLOW));
    }

    void refused(String host, List<String> registered) {
        if (!registered.isEmpty()) {
            listener.refused(host);
        }
    }

    /**
     * Checks a request that has passed the gate of the broker plane.
     *
     * @param members the addresses of the group's members that the sender may be
     * @throws RequestFailed 16 with the remedy
     */
    public void check(Exchange exchange, Supplier<List<String>> members) {
        Connection connection = exchange.connection();
        if (isTrusted(exchange)) {
            return;
        }
        String peer = Quoted.bounded(connection.peer());
        List<String> registered = members.get();
        if (!connection.comesFrom(PeerHosts.of(registered)) && !proofs.verify(connection, registered)) {
            refused(connection.host(), registered);
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    peer + " is not a registered slave of this group; if it connects from another address than it"
                            + " registers, let the master reach the registered one, or add this one to haAllow of the master");
        }
        boolean restricted = config.addresses(ServerKeys.BROKER_ALLOW) != null
                || !config.names(ServerKeys.BROKER_CERTIFICATES).isEmpty();
        if (!restricted && !rules.admits(Plane.CLIENT, connection, exchange.command())) {
            refused(connection.host(), registered);
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    peer + " may not consume, so it may not replicate either; add it to haAllow or brokerAllow of the"
                            + " master, or give the slave a peerAccessKey");
        }
    }

    /** Whether the sender may replicate without being a member, as a standby must. Does not block. */
    public boolean isTrusted(Exchange exchange) {
        return exchange.connection().comesFrom(listed) || exchange.credential() != null;
    }

    boolean isListed(InetAddress host) {
        return PeerHosts.contains(listed, host);
    }

    /** Whether the access rules ask nothing that the classic HA protocol cannot show. */
    boolean isOpenTo(InetAddress host) {
        return Stream.of(ServerKeys.CLIENT_ALLOW, ServerKeys.BROKER_ALLOW).allMatch(key -> {
                    AddressList allowed = config.addresses(key);
                    return allowed == null || PeerHosts.contains(allowed, host);
                })
                && !AccessKeys.authenticates(config)
                && !config.get(ServerKeys.CLIENT_SIGNED)
                && !config.get(ServerKeys.BROKER_SIGNED)
                && config.names(ServerKeys.CLIENT_CERTIFICATES).isEmpty()
                && config.names(ServerKeys.BROKER_CERTIFICATES).isEmpty()
                && !config.get(ServerKeys.TLS_MODE).equalsIgnoreCase("enforcing");
    }
}
