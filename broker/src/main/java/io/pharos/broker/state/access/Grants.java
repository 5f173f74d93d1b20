package io.pharos.broker.state.access;

import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.Connection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends waiting requests and disconnects registered clients as soon as their rights end. Thread-safe. */
final class Grants {
    private static final Logger LOG = LoggerFactory.getLogger(Grants.class);

    private final Executor background;
    private final AtomicLong version = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Map<Grant, CompletableFuture<Reply>> waiting = new ConcurrentHashMap<>();

    /** The last heartbeat of each connection. */
    private final Map<Connection, Grant> clients = new ConcurrentHashMap<>();

    Grants(Executor background) {
        this.background = background;
    }

    long version() {
        return version.get();
    }

    /** Users, rights or the mode may have changed. */
    void changed() {
        version.incrementAndGet();
        if ((!waiting.isEmpty() || !clients.isEmpty()) && !scheduled.getAndSet(true)) {
            try {
                background.execute(this::checkAll);
            } catch (RejectedExecutionException stopping) {
                LOG.debug("rights not checked again, the broker stops", stopping);
            }
        }
    }

    private void checkAll() {
        scheduled.set(false);
        waiting.forEach((grant, reply) -> {
            Denial denial = grant.denial();
            if (denial != null && waiting.remove(grant) != null) {
                reply.completeExceptionally(grant.refuse(denial));
            }
        });
        clients.forEach((connection, grant) -> {
            Denial denial = connection.isOpen() ? grant.denial() : null;
            if ((denial != null || !connection.isOpen()) && clients.remove(connection, grant) && denial != null) {
                // Otherwise it would keep its queues until its heartbeat expires.
                RequestFailed unused = grant.refuse(denial);
                connection.close();
            }
        });
    }

    /** Returns the response, unless the grant ends first. */
    CompletionStage<Reply> guard(Grant grant, CompletionStage<Reply> response) {
        CompletableFuture<Reply> guarded = new CompletableFuture<>();
        waiting.put(grant, guarded);
        CompletionStage<Reply> unused = response.whenComplete((reply, failure) -> {
            boolean unanswered = waiting.remove(grant) != null;
            Denial denial = unanswered ? grant.denial() : null;
            if ((denial != null || !unanswered) && reply != null && reply.lent() != null) {
                reply.lent().release();
            }
            if (denial != null) {
                guarded.completeExceptionally(grant.refuse(denial));
            } else if (unanswered && failure != null) {
                guarded.completeExceptionally(failure);
            } else if (unanswered) {
                guarded.complete(reply);
            }
        });
        return guarded;
    }

    void register(Grant heartbeat) {
        clients.put(heartbeat.connection(), heartbeat);
    }

    @Nullable
    Grant ofClient(Connection connection) {
        return clients.get(connection);
    }
}
