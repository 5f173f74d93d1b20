package io.pharos.server.peer;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.Connection;
import io.pharos.remoting.RemotingClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls over a remoting client, signed with the broker's credential. */
public record RemotingPeers(RemotingClient client, @Nullable Supplier<Credential> credential) implements Peers {
    @Override
    public CompletableFuture<Command> call(String address, Request request, Duration timeout) {
        Request signed = credential == null ? request : new SignedRequest(request, credential.get());
        CompletableFuture<Connection> connecting = client.connect(address);
        CompletableFuture<Command> response = client.call(address, signed, timeout);
        var unused = response.whenComplete((done, failure) -> {
            // After a partition, a new connection works long before TCP retransmits on the old one.
            if (failure instanceof TimeoutException && connecting.isDone()) {
                var unusedClose = connecting.thenAccept(Connection::close);
            }
        });
        return response;
    }
}
