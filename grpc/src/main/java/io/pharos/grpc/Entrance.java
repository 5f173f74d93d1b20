package io.pharos.grpc;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.Settings;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.message.MessageKind;
import java.util.List;
import java.util.stream.Collectors;

/** Tells the broker which clients depend on it as their entry to the cluster. Thread-safe. */
record Entrance(BrokerCore core, Brokers brokers) {
    /** In {@code DIRECT} mode the other calls follow the routes, and leave a drained broker by themselves. */
    void called(Caller caller) {
        caller.connection().calledNanos().set(core.clock().monotonicNanos());
        if (brokers.isProxy()) {
            core.enteringClients().entered(caller.clientId(), caller.connection());
        } else {
            core.enteringClients().pinned().renew(caller.clientId(), caller.connection());
        }
    }

    /** A producer that keeps its first route depends on this broker for the messages that it retries nowhere else. */
    void sent(Caller caller, MessageKind kind) {
        if ((kind == MessageKind.FIFO || kind == MessageKind.TRANSACTION)
                && !brokers.isProxy()
                && caller.sdk().has(Sdk.Bug.KEEPS_FIRST_ROUTE)) {
            core.enteringClients().pinned().add(caller.clientId(), caller.connection());
        }
    }

    void sentSettings(Caller caller, Settings settings) {
        if (brokers.isProxy()) {
            queriedRoute(caller, settings.getAccessPoint());
        }
    }

    void queriedRoute(Caller caller, Endpoints accessPoint) {
        List<Address> addresses = Resources.repeatable(accessPoint).getAddressesList();
        String endpoint = addresses.stream()
                .map(address -> address.getHost() + ":" + address.getPort())
                .sorted()
                .collect(Collectors.joining(";"));
        boolean local = addresses.size() == 1
                && addresses.get(0).getHost().matches("localhost|127\\.[\\d.]+|\\[?::1]?")
                && addresses.get(0).getPort() == caller.connection().localPort();
        core.enteringClients().entered(caller.clientId(), caller.connection(), endpoint, local);
    }

    void terminated(Caller caller) {
        core.enteringClients().left(caller.clientId());
    }
}
