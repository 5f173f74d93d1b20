package io.pharos.app.generated.client;

import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Rule;
import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The connections of one client to the masters. */
public final class Wire implements AutoCloseable {
    private final Cluster cluster;
    private final RemotingClient client;
    private final Set<String> addresses = new HashSet<>();
    private Credential credential;

    public Wire(Cluster cluster, Scheduler timer) {
        this.cluster = cluster;
        credential = cluster.credential();
        RemotingClientConfig usual = RemotingClientConfig.DEFAULT;
        RemotingClientConfig config = new RemotingClientConfig(
                Patience.LONG,
                1,
                usual.frameLimit(),
                usual.maxOutstandingCalls(),
                usual.maxQueuedBytes(),
                usual.serializeType(),
                null);
        try {
            client = new RemotingClient("generated", config, Clock.system(), timer);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Signs the next requests as another user than the super user. */
    public void signAs(String user, String secret) {
        credential = new Credential(user, secret);
    }

    /** Whether the broker at an address accepts this client as a super user. */
    public boolean isAdmittedAt(String address) {
        return callAt(address, new ListUsers("", true), ResponseCode.NO_PERMISSION)
                        .code()
                == ResponseCode.SUCCESS;
    }

    /** A refusal without an effect, after which a client tries again. */
    private static final class Busy extends RuntimeException {
        private static final long serialVersionUID = 1;

        Busy(String remark) {
            super("the broker stays busy: " + remark);
        }
    }

    /** The broker has refused a request for a missing right. */
    public static final class Denied extends RuntimeException {
        private static final long serialVersionUID = 1;

        Denied(String message) {
            super(message);
        }
    }

    CompletableFuture<Command> begin(String broker, Request request) {
        return beginAt(cluster.masterAddress(broker), request);
    }

    private CompletableFuture<Command> beginAt(String address, Request request) {
        addresses.add(address);
        return client.call(
                address,
                credential == null ? request : new SignedRequest(request, credential),
                Patience.LONG.multipliedBy(2));
    }

    /** Returns a response that is a success or has one of these codes. */
    Command call(String broker, Request request, int... permitted) {
        return callAt(cluster.masterAddress(broker), request, permitted);
    }

    Command callAt(String address, Request request, int... permitted) {
        return Patience.retry(failure -> failure instanceof Busy ? Patience.LONG : Duration.ZERO, () -> {
            Command response = beginAt(address, request).join();
            if (response.code() == ResponseCode.SYSTEM_BUSY || response.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
                Rule.QUOTA.check(!String.valueOf(response.remark()).contains("quota"), response::remark);
                throw new Busy(response.remark());
            }
            return checked(request, response, permitted);
        });
    }

    static Command checked(Request request, Command response, int... permitted) {
        if (response.code() == ResponseCode.NO_PERMISSION
                && IntStream.of(permitted).noneMatch(code -> code == response.code())) {
            throw new Denied(request.spec().name() + " was denied: " + response.remark());
        }
        Rule.REQUEST.check(
                response.code() == ResponseCode.SUCCESS
                        || IntStream.of(permitted).anyMatch(code -> code == response.code()),
                () -> request.spec().name() + " got code " + response.code() + ": " + response.remark());
        return response;
    }

    /** Closes the connections, so that the next request opens a new one, and cannot race with a server's close. */
    public void disconnect() {
        // A server that is down has no connection.
        addresses.forEach(address -> client.connect(address)
                .thenAccept(connection -> connection.close())
                .exceptionally(refused -> null)
                .join());
        addresses.clear();
    }

    @Override
    public void close() {
        client.close();
    }
}
