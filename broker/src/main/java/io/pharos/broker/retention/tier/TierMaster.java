package io.pharos.broker.retention.tier;

import io.pharos.store.tier.CatalogChange;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tier's work during one term as the master. Runs on one thread; {@link #problem} is thread-safe. */
final class TierMaster {
    private static final Logger LOG = LoggerFactory.getLogger(TierMaster.class);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration MAX_RETRY = Duration.ofSeconds(15);
    private static final Duration MAX_CLEAN_PERIOD = Duration.ofMinutes(1);

    private final TierContext context;
    private final CatalogLog log;
    private final LongAdder failures;
    private final Uploader uploader;
    private final Cleaner cleaner;
    private final Job uploading;
    private final Job cleaning;
    private boolean isReady;
    private @Nullable Site recorded;

    private interface Work {
        /** Returns whether more is due. */
        boolean run() throws IOException;
    }

    /** Uploads and deletions fail and retry on their own, so that a full bucket still gets space back. */
    private final class Job {
        private final Duration period;
        private long dueNanos = context.clock().monotonicNanos();
        private long retryNanos = FIRST_RETRY.toNanos();
        private volatile String problem = "";

        Job(Duration period) {
            this.period = period;
        }

        boolean run(boolean now, Work work) {
            if (log.hasEnded() || (!now && context.clock().monotonicNanos() - dueNanos < 0)) {
                return false;
            }
            try {
                boolean hasMore = work.run();
                if (!problem.isEmpty()) {
                    LOG.info(
                            "tiered storage works again url=[{}]",
                            context.objects().url());
                }
                problem = "";
                retryNanos = FIRST_RETRY.toNanos();
                dueNanos = context.clock().monotonicNanos() + (hasMore ? 0 : period.toNanos());
                return hasMore;
            } catch (IOException | RuntimeException failure) {
                failed(failure);
                return false;
            } catch (Error failure) {
                failed(failure);
                throw failure;
            }
        }

        private void failed(Throwable failure) {
            if (log.hasEnded()) {
                return;
            }
            String reason =
                    failure.getClass() == IOException.class ? String.valueOf(failure.getMessage()) : failure.toString();
            if (problem.isEmpty()) {
                LOG.error(
                        "tiered storage failed, retrying url=[{}] reason=[{}]",
                        context.objects().url(),
                        reason,
                        failure instanceof IOException ? null : failure);
            }
            problem = reason;
            failures.increment();
            dueNanos = context.clock().monotonicNanos() + retryNanos;
            retryNanos = Math.min(MAX_RETRY.toNanos(), retryNanos * 2);
        }
    }

    TierMaster(TierContext context, CatalogLog log, StandbyProgress standbys, LongAdder failures) {
        this.context = context;
        this.log = log;
        this.failures = failures;
        uploader = new Uploader(context, log);
        cleaner = new Cleaner(context, log, standbys);
        uploading = new Job(Duration.ZERO);
        cleaning = new Job(
                Collections.min(List.of(MAX_CLEAN_PERIOD, context.settings().window())));
    }

    /**
     * Does one upload and one round of deletions, where they are due.
     *
     * @param now whether to ignore the periods and the delays of retries
     * @return whether more is due
     */
    boolean step(boolean now) {
        boolean hasMore = uploading.run(now, () -> {
            begin();
            return uploader.step(now);
        });
        return (isReady && cleaning.run(now, cleaner::step)) || hasMore;
    }

    /** Checks the prefix at once, and abandons the upload that the previous master left. */
    private void begin() throws IOException {
        Site site = context.settings().site().get();
        if (!isReady) {
            site.check(context.objects(), log.catalog().identity());
            Owner.require(context.objects(), log, context.settings());
            if (!log.catalog().intended().isEmpty()) {
                log.commit(new CatalogChange.Intent(List.of(), context.clock().wallMillis()));
            }
            isReady = true;
        }
        // Last, because deletions must not depend on a write to a full bucket.
        if (!site.equals(recorded)) {
            Owner.require(context.objects(), log, context.settings());
            site.record(context.objects(), Objects.requireNonNull(log.catalog().identity()));
            recorded = site;
        }
    }

    String problem() {
        return uploading.problem.isEmpty() ? cleaning.problem : uploading.problem;
    }
}
