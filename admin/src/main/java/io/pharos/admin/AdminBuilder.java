package io.pharos.admin;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.TlsClientConfig;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link PharosAdmin}. Not thread-safe. Invalid values throw {@link AdminFailure}. */
public final class AdminBuilder {
    private final List<String> nameServers;
    private final Set<String> retiredBrokers = new HashSet<>();
    private Duration requestTimeout = Duration.ofSeconds(10);
    private @Nullable String cluster;
    private @Nullable TlsClientConfig tls;
    private @Nullable Credential credential;

    AdminBuilder(String addresses) {
        nameServers = Stream.of(addresses.split("[;,]", -1))
                .map(String::trim)
                .filter(address -> !address.isEmpty())
                .toList();
        for (String address : nameServers) {
            String problem = Names.addressProblem(address);
            if (problem != null) {
                throw new AdminFailure(AdminFailure.Reason.INVALID_ARGUMENT, "name server " + problem);
            }
        }
    }

    /** Limits all operations to the brokers of this {@code brokerClusterName}. Changes need it if there are several clusters. */
    public AdminBuilder cluster(String name) {
        cluster = name;
        return this;
    }

    /** The timeout of one request, from 1 ms to 24 h. An operation sends several requests. Default 10 s. */
    public AdminBuilder requestTimeout(Duration value) {
        requestTimeout = value;
        return this;
    }

    /** Uses TLS for name servers and brokers. */
    public AdminBuilder tls(TlsClientConfig value) {
        tls = value;
        return this;
    }

    /** Signs every request. */
    public AdminBuilder credentials(String accessKey, String secretKey) {
        if (accessKey.isBlank() || secretKey.isEmpty()) {
            throw new AdminFailure(
                    AdminFailure.Reason.INVALID_ARGUMENT, "credentials need both an access key and a secret key");
        }
        credential = new Credential(accessKey, secretKey);
        return this;
    }

    /**
     * Names a broker group that was stopped for good without a drain. Name servers remember such a group for a day, and
     * operations fail meanwhile because they would miss it. Repeatable.
     */
    public AdminBuilder retiredBroker(String brokerName) {
        retiredBrokers.add(brokerName);
        return this;
    }

    /** Creates the admin. Connections are opened on first use. */
    public PharosAdmin connect() {
        AdminClient client = AdminSession.translate(() -> AdminClient.forTopicsAndGroups(
                new AdminConfig(nameServers, requestTimeout, tls, credential), Clock.system()));
        client.leaveOut(retiredBrokers);
        return new PharosAdmin(new AdminSession(client, new Scope(cluster, List.of())));
    }
}
