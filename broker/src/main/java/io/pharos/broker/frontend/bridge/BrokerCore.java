package io.pharos.broker.frontend.bridge;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.extension.GetGrpcEndpoint;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.remoting.internal.PortGuard;
import io.pharos.server.ServerMetrics;
import io.pharos.server.config.ServerKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The entry for front ends other than remoting. They translate their calls into the broker's requests, so that each rule
 * of access, storage and delivery exists once. Thread-safe; no method blocks.
 */
public interface BrokerCore {
    /**
     * Serves a request in process, through the whole pipeline but without encoding it.
     *
     * @return never fails. The caller must release a lent body
     */
    CompletionStage<Reply> dispatch(VerifiedConnection client, Request request, Language language);

    /**
     * Applies the rule of the client plane and authenticates the user, before a call's request is read.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if they refuse the client
     */
    void authenticate(VerifiedConnection client);

    /** The secrets that an access key may sign with: none, one, or two during a rotation. */
    List<Credential> credentials(String accessKey);

    /**
     * Passes a client's request to a broker of another group, which decides on it as on one of its own clients.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if this broker denies it already
     */
    CompletableFuture<Command> forward(VerifiedConnection client, String address, Request request, Duration timeout);

    /**
     * One of several requests.
     *
     * @param after the index of an earlier one that must have succeeded first; -1 for none
     */
    record Call(Request request, int after) {}

    /**
     * Forwards several requests in one call. Completes with their responses, from the first. A request that has none was not served.
     *
     * @see io.pharos.protocol.internal.access.ForwardBatch
     */
    CompletableFuture<List<Optional<Reply>>> forward(
            VerifiedConnection client, String address, List<Call> calls, Duration timeout);

    /** Whether a client may send to a topic, and so may see its half messages. */
    boolean mayPublish(VerifiedConnection client, String topic);

    /** The credential with which this broker acts for all its clients; null without one, or without access control. */
    @Nullable
    Credential serverCredential();

    /** A client that sent heartbeats is gone. */
    void closed(Connection client);

    BrokerConfig config();

    @Nullable
    TopicConfig topic(String name);

    /** For a lane, with the settings that it inherits. */
    @Nullable
    GroupConfig group(String name);

    ClusterClient cluster();

    MemoryBudget memory();

    BatchQuota batchQuota();

    ConnectionLimit connectionLimit();

    TraceWriter traces();

    EnteringClients enteringClients();

    PortGuard portGuard();

    /** How many event loops a front end runs. */
    default int eventLoopThreads() {
        int configured = config().whole(ServerKeys.EVENT_LOOP_THREADS);
        return configured > 0
                ? configured
                : Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));
    }

    ServerMetrics metrics();

    Clock clock();

    Scheduler timer();

    /**
     * Advertises the gRPC port to other brokers.
     *
     * @param serving completes when calls are served, or the server has failed to start
     * @param stop is run when the broker stops, after all long polls have ended
     */
    void serveGrpc(int port, CompletableFuture<?> serving, Runnable stop);

    /** {@code stop} is run when the broker stops, after all long polls have ended. */
    void serveHttp(int port, Runnable stop);

    /** The port of the HTTP API; 0 if the broker does not serve it. */
    int httpPort();

    /**
     * Completes when new clients are served without delay: the gRPC server runs, and the reachable name servers have the
     * routes. A replica that waits for its role has no routes to register.
     */
    CompletableFuture<?> whenUsable();

    /** This broker's gRPC endpoint, as reported to other brokers. */
    GetGrpcEndpoint.Answer grpcEndpoint(String topic);
}
