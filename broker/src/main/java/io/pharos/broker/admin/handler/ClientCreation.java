package io.pharos.broker.admin.handler;

import io.pharos.broker.client.session.HostShares;
import io.pharos.broker.core.request.CatalogConnection;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.remoting.Gate;
import io.pharos.server.access.AccessRules;
import io.pharos.server.access.Plane;

/**
 * Lets clients create, but not change, topics and groups where automatic creation is on: they could create them by using
 * them. RocketMQ Connect, the Proxy and the Go admin client depend on this. Thread-safe.
 */
final class ClientCreation {
    private static final int MAX_PER_HOST = 25_000;
    private final AccessRules rules;

    ClientCreation(AccessRules rules) {
        this.rules = rules;
    }

    /** Requires an operator for changes, and limits what the clients of one host create. */
    ChangePolicy policy(RequestSpec<?> request, String things) {
        Gate operator = rules.gate(request, Plane.OPERATOR);
        HostShares quota = new HostShares(things, MAX_PER_HOST, "mqadmin on a host in operatorAllow");
        return (exchange, created, changesExisting) -> {
            if (CatalogConnection.isSenderOf(exchange)) {
                return;
            }
            if (operator != null && changesExisting) {
                String unused = operator.check(exchange.connection(), exchange.command());
            } else if (!rules.admits(Plane.OPERATOR, exchange.connection(), exchange.command())) {
                quota.take(exchange.connection().host(), created);
            }
        };
    }
}
