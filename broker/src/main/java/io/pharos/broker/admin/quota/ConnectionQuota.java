package io.pharos.broker.admin.quota;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.remoting.Connection;
import io.pharos.remoting.internal.PausableConnection;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Limits the connections over which a user sends and consumes. Thread-safe. */
final class ConnectionQuota {
    private final Usages usages;
    private final ThrottleStats stats;
    private final LongPredicate isOpenGrpc;

    /** The predicate says whether a connection id is that of an open gRPC connection. */
    ConnectionQuota(Usages usages, ThrottleStats stats, LongPredicate isOpenGrpc) {
        this.usages = usages;
        this.stats = stats;
        this.isOpenGrpc = isOpenGrpc;
    }

    /** Throws {@link RequestFailed} if the connection is one too many, unless the request is one-way. */
    void admit(@Nullable String name, Connection connection, boolean isOneWay) {
        Usage user = usages.ofUser(name);
        long id = connection.id();
        if (user == null || user.limit(Limit.CONNECTIONS) == Limit.UNLIMITED || user.hasConnection(id)) {
            return;
        }
        BooleanSupplier isOpen =
                connection instanceof PausableConnection ? connection::isOpen : () -> isOpenGrpc.test(id);
        // A relayed or forwarded request has no open connection here. The broker that its client is connected to counts
        // it.
        if (isOpen.getAsBoolean() && !user.addConnection(id, isOpen) && !isOneWay) {
            stats.rejected(user, Limit.CONNECTIONS);
            throw new RequestFailed(
                    ResponseCode.SYSTEM_BUSY,
                    user.exceeded(Limit.CONNECTIONS) + "; close a client, or raise the quota");
        }
    }
}
