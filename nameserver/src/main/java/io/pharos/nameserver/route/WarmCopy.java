package io.pharos.nameserver.route;

import io.pharos.base.Clock;
import io.pharos.base.GenerationalFile;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The route snapshot on disk. It keeps a restarted name server from telling clients that their topics do not exist.
 *
 * <p>{@link #restore}, {@link #saveIfDue} and {@link #saveIfChanged} block on disk I/O. Call them from one dedicated
 * thread, the second periodically and the third at shutdown. Saving reads only the published state and blocks neither
 * the route writer nor queries. Any thread may read the counters.
 */
public final class WarmCopy {
    private static final Logger LOG = LoggerFactory.getLogger(WarmCopy.class);
    private static final long NEVER = -1;

    /** The pause after a snapshot, as a multiple of its duration. A large, busy table thus costs 5 % of a core. */
    private static final int PAUSE_FACTOR = 19;

    private final Routes routes;
    private final GenerationalFile file;
    private final Clock clock;
    private long savedRevision = NEVER;
    private volatile Optional<String> lastFailure = Optional.empty();
    private volatile long currentAtNanos;
    private long pauseUntilNanos;
    private final AtomicLong failures = new AtomicLong();
    private volatile int corruptFiles;

    /**
     * Creates an instance without reading or writing the file.
     *
     * @param file the snapshot file, which must be sealed
     */
    public WarmCopy(Routes routes, GenerationalFile file, Clock clock) {
        this.routes = routes;
        this.file = file;
        this.clock = clock;
        this.currentAtNanos = clock.monotonicNanos();
        this.pauseUntilNanos = currentAtNanos;
    }

    /**
     * Loads the newest valid snapshot and serves it immediately, marked as restored. Call it before the first request
     * is accepted. An unusable snapshot is logged, and the routes stay empty until brokers register.
     *
     * @param timeout the positive time within which restored brokers must register to avoid eviction
     */
    public void restore(Duration timeout) {
        try {
            GenerationalFile.Loaded loaded = file.load();
            corruptFiles = loaded.problems().size();
            loaded.problems().forEach(problem -> LOG.warn("route snapshot corrupt problem=[{}]", problem));
            byte[] content = loaded.content().orElse(null);
            if (content == null) {
                LOG.info("no route snapshot file=[{}]", file.path());
                return;
            }
            RouteSnapshot snapshot = RouteSnapshotReader.read(content);
            routes.restore(snapshot, timeout).toCompletableFuture().join();
            currentAtNanos = clock.monotonicNanos();
            LOG.info(
                    "routes restored file=[{}] groups=[{}] topics=[{}] patienceSeconds=[{}]",
                    file.path(),
                    snapshot.groups().size(),
                    routes.topicCount(),
                    timeout.toSeconds());
        } catch (IOException failure) {
            failures.incrementAndGet();
            LOG.warn(
                    "route snapshot unusable, starting with no routes file=[{}] reason=[{}]",
                    file.path(),
                    failure.getMessage());
        }
    }

    /** Calls {@link #saveIfChanged}, but only after a pause of 19 times the duration of the last snapshot. */
    public void saveIfDue() {
        if (clock.monotonicNanos() - pauseUntilNanos >= 0) {
            saveIfChanged();
        }
    }

    /** Writes the routes if they changed since the last success. A failure is reported and tried again next time. */
    public void saveIfChanged() {
        // Read the time first, because concurrent changes may be missing from the snapshot.
        long now = clock.monotonicNanos();
        long revision = routes.revision();
        if (revision == savedRevision) {
            currentAtNanos = now;
            return;
        }
        try {
            // In memory, the snapshot of a full table and its copies would take a third of the heap.
            file.writeStreamed(routes::writeSnapshot);
            lastFailure = Optional.empty();
            savedRevision = revision;
            currentAtNanos = now;
        } catch (IOException failure) {
            failures.incrementAndGet();
            lastFailure = Optional.of(failure.toString());
            LOG.warn("route snapshot not written file=[{}] reason=[{}]", file.path(), failure.getMessage());
        }
        long end = clock.monotonicNanos();
        pauseUntilNanos = end + PAUSE_FACTOR * (end - now);
    }

    /** The time since the snapshot was last known to match the routes; initially the time since startup. */
    public Duration age() {
        return Duration.ofNanos(clock.monotonicNanos() - currentAtNanos);
    }

    /** Why the last write has failed; empty after a success. */
    public Optional<String> lastFailure() {
        return lastFailure;
    }

    /** Reads and writes that failed. */
    public long failures() {
        return failures.get();
    }

    /** The number of corrupt files that were moved aside during loading. */
    public int damagedFiles() {
        return corruptFiles;
    }
}
