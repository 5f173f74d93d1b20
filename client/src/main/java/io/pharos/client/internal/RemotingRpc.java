package io.pharos.client.internal;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** {@link Rpc} over the network: signs requests and replaces dead connections. */
public final class RemotingRpc implements Rpc {
    private final Map<Connection, String> addresses = new ConcurrentHashMap<>();
    private final Network network;
    private final Consumer<String> onDisconnect;
    private final RemotingClient client;

    RemotingRpc(Network network, String name, RequestTable handlers, Consumer<String> onDisconnect) {
        this.network = network;
        this.onDisconnect = onDisconnect;
        client = network.newClient(name, handlers, (connection, cause) -> disconnected(connection));
    }

    @Override
    public CompletableFuture<Command> call(String address, Request request, Duration timeout) {
        Credential credential = network.credential();
        Request outgoing = credential == null ? request : new SignedRequest(request, credential);
        return client.connect(address).thenCompose(connection -> {
            if (addresses.putIfAbsent(connection, address) == null && !connection.isOpen()) {
                disconnected(connection);
            }
            long lastRead = connection.heardNanos();
            return connection.call(outgoing, timeout).whenComplete((response, failure) -> {
                // A connection that delivered nothing for a whole timeout may be half open.
                boolean dead = response == null
                        ? connection.heardNanos() == lastRead
                        : response.code() == ResponseCode.GO_AWAY;
                if (dead) {
                    connection.close();
                }
            });
        });
    }

    @Override
    public void onNetworkThread(Runnable task) {
        try {
            client.execute(task);
        } catch (RejectedExecutionException closed) {
            // Its calls fail at once.
            task.run();
        }
    }

    private void disconnected(Connection connection) {
        String address = addresses.remove(connection);
        if (address != null) {
            onDisconnect.accept(address);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
