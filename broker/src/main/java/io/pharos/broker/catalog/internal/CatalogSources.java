package io.pharos.broker.catalog.internal;

import io.pharos.broker.access.internal.UserFields;
import io.pharos.broker.cluster.internal.ClusterClient;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.internal.AccessKeys;
import io.pharos.broker.config.internal.ReplicationKeys;
import io.pharos.broker.feature.internal.FeatureContext;
import io.pharos.broker.group.Groups;
import io.pharos.broker.quota.internal.QuotaTable;
import io.pharos.broker.registration.internal.feature.NameServers;
import io.pharos.broker.storage.internal.feature.StorageFeature;
import io.pharos.broker.topic.Topics;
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

    /** Whether this master, and whichever replica succeeds it, keeps the catalog. */
    boolean isEnabled() {
        return isMaster() && canExchange() && storage.state().level().isSupported(Catalog.FEATURE_LEVEL);
    }
}
