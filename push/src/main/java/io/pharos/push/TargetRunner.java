package io.pharos.push;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.Scheduler;
import io.pharos.client.PharosClient;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.keys.PopMode;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one group's {@link Delivery} running, and replaces it when its target or the group's order changes. It has a thread
 * of its own, because both may wait for a server or for open requests. Thread-safe; no method blocks.
 */
final class TargetRunner {
    private static final Logger LOG = LoggerFactory.getLogger(TargetRunner.class);
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final PharosClient client;
    private final PushMetrics.OfTarget metrics;
    private final LongSupplier maxOpenBytes;
    private final Clock clock;
    private final EventLoop thread;
    private volatile Target wanted;
    private volatile boolean isStopping;
    private volatile @Nullable Running running;
    private volatile @Nullable String problem = "starting";
    private Scheduler.Cancellation nextCheck = () -> {};

    private record Running(Target target, boolean ordersQueues, Delivery delivery) {}

    TargetRunner(
            Target target, PharosClient client, PushMetrics.OfTarget metrics, LongSupplier maxOpenBytes, Clock clock) {
        wanted = target;
        this.client = client;
        this.metrics = metrics;
        this.maxOpenBytes = maxOpenBytes;
        this.clock = clock;
        thread = new EventLoop("push-" + target.group());
    }

    /** Starts this target, unless it is running. */
    void run(Target target) {
        wanted = target;
        thread.execute(this::check);
    }

    private void check() {
        nextCheck.cancel();
        if (isStopping) {
            return;
        }
        Target target = wanted;
        String found = null;
        try {
            reconcile(target);
        } catch (RuntimeException failure) {
            found = Quoted.boundedReason(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
            if (!found.equals(problem)) {
                LOG.warn("target is not ready group=[{}] reason=[{}]", target.group(), found);
            }
        }
        if (found == null && problem != null) {
            LOG.info("target is ready group=[{}]", target.group());
        }
        problem = found;
        nextCheck = thread.schedule(found == null ? CHECK_PERIOD : RETRY_DELAY, this::check);
    }

    private void reconcile(Target target) {
        Running current = running;
        // An old URL or secret must not stay in use because the new target cannot start.
        if (current != null && !current.target.equals(target)) {
            closeDelivery();
        }
        boolean ordersQueues = PopMode.ordersQueues(groupOf(target));
        if (current != null && current.ordersQueues != ordersQueues) {
            closeDelivery();
        }
        current = running;
        if (current == null) {
            current = start(target, ordersQueues);
        }
        client.checkConnection(target.source().topics());
        current.delivery.checkFetching();
    }

    private GroupConfig groupOf(Target target) {
        return client.groupSettings(target.group(), target.source().topics())
                .orElseThrow(() -> new IllegalStateException("the group does not exist, or this user may not consume in"
                        + " it; see 'pharos group create' and 'pharos acl grant'"));
    }

    private Running start(Target target, boolean ordersQueues) {
        Delivery delivery = new Delivery(target, metrics, maxOpenBytes, clock);
        try {
            delivery.start(client, ordersQueues);
        } catch (RuntimeException failure) {
            delivery.close();
            throw failure;
        }
        LOG.info(
                "pushing group=[{}] topics=[{}] endpoint=[{}]",
                target.group(),
                String.join(",", target.source().topics()),
                target.origin());
        Running started = new Running(target, ordersQueues, delivery);
        running = started;
        return started;
    }

    private void closeDelivery() {
        Running current = running;
        if (current != null) {
            current.delivery.close();
            running = null;
        }
    }

    /** Why messages cannot be received; null if they can. */
    @Nullable
    String problem() {
        return problem;
    }

    boolean isEndpointDown() {
        Running current = running;
        return current != null && current.delivery.isEndpointDown();
    }

    int openRequests() {
        Running current = running;
        return current == null ? 0 : current.delivery.openRequests();
    }

    /** The future completes when the open requests have ended. Call it once. */
    CompletableFuture<?> stop() {
        isStopping = true;
        return thread.submit(() -> {
                    closeDelivery();
                    return true;
                })
                .whenCompleteAsync((done, failure) -> thread.close());
    }
}
