package io.pharos.console.api;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.admin.internal.catchup.Readmission;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.admin.internal.drain.IgnoredByDrain;
import io.pharos.admin.internal.drain.Undrain;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.console.http.ApiException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs drains in the background, so that they outlive the browser tab. A verdict is never stored: without a running
 * drain, the broker is inspected again. Thread-safe.
 */
final class Drains implements AutoCloseable {
    static final DrainOptions DEFAULT_OPTIONS =
            new DrainOptions(false, false, Set.of(), Set.of(), DrainOptions.DEFAULT_QUIET_PERIOD);

    private static final Logger LOG = LoggerFactory.getLogger(Drains.class);
    private static final int MAX_RUNNING = 8;
    private static final int MAX_OBSERVED = 32;
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(30);

    private final AdminClient client;
    private final Map<String, Job> running = new ConcurrentHashMap<>();

    /** A verdict needs the previous check and the options of the drain, so the instance is kept. */
    private final Cache<BrokerRef, Observer> observers;

    /**
     * The state of a broker's drain.
     *
     * @param running whether this console is draining the broker
     * @param status null if the broker accepts writes, and before a drain's first check
     * @param problem why this console's last drain ended before the broker was safe to stop
     */
    record View(
            boolean running,
            @Nullable DrainStatus status,
            @Nullable String problem) {}

    /** Valid as long as its fences are: after an undo from elsewhere, the next drain may ignore less. */
    private record Observer(
            Snapshot<DrainStatus> status,
            Set<FenceAdmin.Fence> fences,
            @Nullable String problem) {}

    Drains(AdminClient client) {
        this.client = client;
        observers = Caffeine.newBuilder()
                .ticker(client.clock()::monotonicNanos)
                .expireAfterAccess(Duration.ofHours(1))
                .maximumSize(MAX_OBSERVED)
                .build();
    }

    /** Replaces a running drain of the broker, so that its options can change while writes stay stopped. */
    synchronized void start(BrokerClient broker, Drain drain, Duration deadline) {
        cancel(broker.name());
        if (running.size() >= MAX_RUNNING) {
            throw new ApiException(409, null, MAX_RUNNING + " drains are running; wait until one has ended");
        }
        Job job = new Job(broker, drain, deadline);
        running.put(broker.name(), job);
        job.thread.start();
    }

    /** Also follows a drain that was started elsewhere. */
    View watch(BrokerClient broker) {
        Job job = running.get(broker.name());
        if (job != null) {
            return new View(true, job.status, null);
        }
        if (!new TopicRoutes(broker.client()).isWriteStopped(broker)) {
            // A drain that stopped no writes has failed; any other was undone.
            Observer last = observers
                    .asMap()
                    .computeIfPresent(broker.ref(), (ref, observer) -> observer.problem() == null ? null : observer);
            return new View(false, null, last == null ? null : last.problem());
        }
        Set<FenceAdmin.Fence> fences = fencesOn(broker);
        observers
                .asMap()
                .computeIfPresent(broker.ref(), (ref, known) -> known.fences().containsAll(fences) ? known : null);
        Observer observer = observers.get(
                broker.ref(),
                ref -> observer(
                        new Drain(new BrokerClient(client, ref), new IgnoredByDrain(broker).addTo(DEFAULT_OPTIONS))
                                ::inspect,
                        fences,
                        null));
        return new View(false, observer.status().get(), observer.problem());
    }

    /** Waits for a running drain to end, or it would stop the writes again. */
    synchronized List<Outcome> undo(AdminClient writer, String name) {
        cancel(Readmission.target(ClusterReads.members(writer), name).name());
        Undrain plan = Undrain.plan(ClusterReads.members(writer), name);
        BrokerClient broker = plan.broker();
        if (!plan.unconfirmed().isEmpty()) {
            throw new ApiException(
                    409,
                    null,
                    "this would " + String.join(", ", plan.unconfirmed()) + "; confirm it in 'pharos undrain "
                            + broker.name() + "'");
        }
        observers.invalidate(broker.ref());
        return plan.run();
    }

    private void cancel(String broker) {
        Job job = running.get(broker);
        if (job != null) {
            job.cancelled = true;
            try {
                job.thread.join(CANCEL_TIMEOUT.toMillis());
            } catch (InterruptedException interrupted) {
                throw AdminException.interrupted();
            }
            if (job.thread.isAlive()) {
                throw new ApiException(409, null, "the drain is still finishing its last step; try again");
            }
        }
    }

    private Observer observer(Supplier<DrainStatus> check, Set<FenceAdmin.Fence> fences, @Nullable String problem) {
        return new Observer(new Snapshot<>(client.clock(), Duration.ofSeconds(1), check), fences, problem);
    }

    private Set<FenceAdmin.Fence> fencesOn(BrokerClient broker) {
        return new FenceAdmin(client)
                .list(client.nameServers()).value().stream()
                        .filter(fence -> fence.isOn(broker.name(), null))
                        .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        running.values().forEach(job -> job.thread.interrupt());
    }

    private final class Job {
        private final Thread thread;
        private final List<String> warnings = new ArrayList<>();
        private volatile @Nullable DrainStatus status;
        private volatile boolean cancelled;

        Job(BrokerClient broker, Drain drain, Duration deadline) {
            thread = new Thread(() -> run(broker, drain, deadline), "console-drain");
            thread.setDaemon(true);
        }

        private void run(BrokerClient broker, Drain drain, Duration deadline) {
            String problem = null;
            try {
                if (!AdminClient.collectingWarnings(warnings, () -> drain.run(deadline, this::progress))
                        .safeToStop()) {
                    problem = "the deadline has passed; run the drain again, or undo it";
                }
            } catch (CancellationException | InterruptedException stopped) {
                problem = "the drain was cancelled";
            } catch (RuntimeException failure) {
                problem = String.valueOf(failure.getMessage());
            } finally {
                LOG.info(
                        "drain ended broker=[{}] result=[{}]",
                        broker.name(),
                        problem == null ? "safe to stop" : problem);
                try {
                    if (!thread.isInterrupted()) {
                        observers.put(
                                broker.ref(),
                                observer(() -> drain.inspect().withWarnings(warnings), fencesOn(broker), problem));
                    }
                } finally {
                    running.remove(broker.name());
                }
            }
        }

        /** Cancels between steps, so that no request of the drain arrives after the undo. */
        private void progress(DrainStatus latest) {
            status = latest.withWarnings(warnings);
            if (cancelled) {
                throw new CancellationException();
            }
        }
    }
}
