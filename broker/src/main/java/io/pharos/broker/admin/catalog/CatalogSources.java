package io.pharos.broker.admin.catalog;

import io.pharos.broker.admin.quota.QuotaTable;
import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.state.access.UserFields;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.Handler;
import io.pharos.server.AccessSetup;
import java.nio.file.Path;

/**
 * The parts of a broker that the catalog uses.
 *
 * @param handlers serves an operator's request on the calling thread, without the checks of its sender
 */
public record CatalogSources(
        FeatureContext context,
        StorageFeature storage,
        Topics topics,
        Groups groups,
        UserFields users,
        QuotaTable quotas,
        Handler<Request> handlers,
        NameServers nameServers,
        ClusterClient cluster,
        AccessSetup access) {
    String self() {
        return context.config().get().identity().name();
    }

    Path storeDirectory() {
        return context.config().get().place(BrokerKeys.STORE_PATH_ROOT_DIR);
    }

    long nowNanos() {
        return context.clock().monotonicNanos();
    }

    boolean isElected() {
        return context.config().get().get(ReplicationKeys.CONTROLLER_MODE);
    }

    boolean isMaster() {
        return storage.role().isMaster();
    }

    boolean authenticates() {
        return AccessKeys.authenticates(context.config().get());
    }

    /** Without a credential, the other brokers of a secured cluster would deny every request. */
    boolean canExchange() {
        return cluster.hasNameServers() && (!authenticates() || access.peerCredential() != null);
    }

    /** Whether this broker keeps the catalog, which only a master does. */
    boolean isEnabled() {
        return isMaster() && canExchange();
    }
}
