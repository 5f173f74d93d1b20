package io.pharos.broker;

import io.pharos.broker.config.LiveSettings;
import io.pharos.broker.handler.internal.ChangePolicy;
import io.pharos.broker.send.HostShares;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.remoting.Gate;
import io.pharos.server.access.AccessRules;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients create, but not change, topics and groups where automatic creation is on: they could create them by using
 * them. RocketMQ Connect, the Proxy and the Go admin client depend on this. Thread-safe.
 */
final class ClientCreation {
    private static final int MAX_PER_HOST = 25_000;
    private static final Set<RequestSpec<?>> CREATING =
            Set.of(CreateTopic.SPEC, CreateTopics.SPEC, CreateGroup.SPEC, CreateGroups.SPEC);

    private final AccessRules rules;
    private final Supplier<LiveSettings> settings;

    ClientCreation(AccessRules rules, Supplier<LiveSettings> settings) {
        this.rules = rules;
        this.settings = settings;
    }

    /** The gate of any request. Creating requests of clients pass; their handlers apply {@link #policy}. */
    @Nullable
    Gate gate(RequestSpec<?> request) {
        Gate gate = rules.gate(request);
        if (gate == null || !CREATING.contains(request)) {
            return gate;
        }
        boolean isTopic = request.equals(CreateTopic.SPEC) || request.equals(CreateTopics.SPEC);
        Predicate<LiveSettings> autoCreate =
                isTopic ? LiveSettings::autoCreateTopicEnable : LiveSettings::autoCreateSubscriptionGroup;
        return (connection, command) -> {
            boolean asClient = autoCreate.test(settings.get())
                    && !rules.admits(request, connection, command)
                    && rules.admits(SendMessage.SHORT, connection, command);
            return asClient ? null : gate.check(connection, command);
        };
    }

    /** Requires an operator for changes, and limits what the clients of one host create. */
    ChangePolicy policy(RequestSpec<?> request, String things) {
        Gate operator = rules.gate(request);
        HostShares quota = new HostShares(things, MAX_PER_HOST, "mqadmin on a host in operatorAllow");
        return (exchange, created, changesExisting) -> {
            if (operator != null && changesExisting) {
                String unused = operator.check(exchange.connection(), exchange.command());
            } else if (!rules.admits(request, exchange.connection(), exchange.command())) {
                quota.take(exchange.connection().host(), created);
            }
        };
    }
}
