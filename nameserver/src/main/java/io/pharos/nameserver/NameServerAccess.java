package io.pharos.nameserver;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.nameserver.access.BrokerNameOwners;
import io.pharos.nameserver.access.NameServerPlanes;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.nameserver.route.Group;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.auth.Credential;
import io.pharos.remoting.RemotingClient;
import io.pharos.server.AccessSetup;
import io.pharos.server.access.AccessRules;
import io.pharos.server.access.Credentials;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.peer.OperatorCheck;
import io.pharos.server.peer.RemotingPeers;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The access control of a name server: who may send which request, and which credential owns a broker name.
 *
 * @param rules the access rules of each plane
 * @param owners the owners of broker names
 * @param peerCredential supplies the current credential that name servers use to sign messages to each other; null if
 *     they do not sign
 */
record NameServerAccess(
        AccessRules rules,
        BrokerNameOwners owners,
        @Nullable Supplier<Credential> peerCredential) {

    /**
     * Loads the credentials and keeps reloading them.
     *
     * @param disk runs tasks that block on disk I/O
     * @throws IOException when the credentials cannot be used
     */
    static NameServerAccess of(NameServerConfig config, NameServerMetrics metrics, Clock clock, Scheduler disk)
            throws IOException {
        boolean brokerSigned = SecretKeys.admitsOnlyServers(config);
        AccessSetup setup = AccessSetup.of(config, NameServerPlanes.ALL, clock, disk, brokerSigned);
        Supplier<Credentials> credentials = setup.credentials();
        if (brokerSigned && credentials == null) {
            throw new IOException("authenticationEnabled=true lets only a server's credential register, and there is"
                    + " none; give all servers the same innerClientAuthenticationCredentials");
        }
        BrokerNameOwners owners = new BrokerNameOwners(credentials == null ? () -> Credentials.NONE : credentials);
        setup.show(metrics, owners::refusals);
        return new NameServerAccess(setup.rules(), owners, setup.peerCredential());
    }

    OperatorCheck operatorCheck(NameServerConfig config, RemotingClient client, Routes routes) {
        return config.get(ServerKeys.AUTHENTICATION)
                ? new OperatorCheck(
                        new RemotingPeers(client, peerCredential),
                        () -> routes.groups().stream().map(Group::data).toList())
                : OperatorCheck.NONE;
    }
}
