package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.rpc.AdminClient;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Holds the permit to stop a server, and runs the operator's action under it. */
final class Stopping {
    private static final long RENEW_NANOS = StopCheck.LIFETIME.dividedBy(4).toNanos();

    private final AdminClient client;
    private final Waiter waiter;
    private final Permits permits;
    private final Server server;
    private String run = Runs.DOWN;
    private long renewedNanos;

    Stopping(AdminClient client, List<String> nameServers, Waiter waiter, Server server) {
        this.client = client;
        this.waiter = waiter;
        this.server = server;
        permits = new Permits(client, nameServers);
    }

    /** Waits for the permit, and returns the server in its present role. */
    Server acquire(boolean force) throws InterruptedException {
        AtomicReference<Server> current = new AtomicReference<>(server);
        waiter.until(() -> {
            StopCheck.Verdict verdict = new StopCheck(client).ask(server.address(), force);
            run = Runs.of(client, server.role(), server.address());
            Server found = verdict.server();
            current.set(found == null ? server : found);
            // Without a controller, nothing lists a broker that is down already.
            return found == null && run.equals(Runs.DOWN) ? Optional.empty() : Optional.ofNullable(verdict.refusal());
        });
        renewedNanos = client.clock().monotonicNanos();
        return Objects.requireNonNull(current.get());
    }

    /** Runs the action to its end. */
    void perform(ServerAction action, Server target) throws InterruptedException {
        CompletableFuture<?> result = action.start(target);
        try {
            until(() -> !result.isDone()
                    ? Refusal.forNow("the command is running")
                    : result.handle((done, failure) -> failure == null
                                    ? Optional.<Refusal>empty()
                                    : Refusal.always(String.valueOf(failure.getMessage())))
                            .join());
        } finally {
            result.cancel(true);
        }
    }

    /** Waits, and keeps the permit from expiring meanwhile. */
    void until(Waiter.Condition condition) throws InterruptedException {
        waiter.until(() -> {
            Optional<Refusal> obstacle = condition.obstacle();
            if (obstacle.filter(refusal -> !refusal.permanent()).isPresent()
                    && client.clock().monotonicNanos() - renewedNanos > RENEW_NANOS) {
                var unused = permits.acquire(server.scope(), server.address(), run, StopCheck.LIFETIME, other -> false);
                renewedNanos = client.clock().monotonicNanos();
            }
            return obstacle;
        });
    }

    void release() {
        permits.releaseAll(server.scope(), server.address());
    }
}
