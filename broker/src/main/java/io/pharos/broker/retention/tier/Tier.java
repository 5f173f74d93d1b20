package io.pharos.broker.retention.tier;

import io.pharos.base.Clock;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.store.MessageStore;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import io.pharos.store.tier.PackReader;
import io.pharos.store.tier.TierPools;
import io.pharos.store.tier.TierReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's tiered storage. Every replica follows the catalog and reads from the tier; only the master writes to it. A broker
 * without an object store still follows the catalog, so that it neither skips nor deletes what its group relies on.
 */
final class Tier implements MasterService, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Tier.class);
    private static final Duration TIDY_PERIOD = Duration.ofMinutes(10);

    private final TierSettings settings;
    private final MessageStore store;
    private final StateLog log;
    private final Clock clock;
    private final TierState state = new TierState();
    private final @Nullable TierContext context;
    private final TierPools pools;
    private final TierReader reader;
    private final OldestRecord backlog;
    private final UploadedByMaster uploadedByMaster = new UploadedByMaster();
    private final LongAdder uploadFailures = new LongAdder();
    private final ExtensionPoint<StandbyProgress> standbys = new ExtensionPoint<>(StandbyProgress.class);
    private volatile @Nullable Term term;
    private long tidyNanos;

    /**
     * One term as the master. It has no work without an object store.
     *
     * @param obsolete the identity of a catalog that is to be forgotten
     */
    private record Term(CatalogLog log, @Nullable TierMaster work, ObjectCatalog.@Nullable Identity obsolete) {}

    /**
     * Attaches the tier to a store, before the state log starts.
     *
     * @param objects null if none is configured; closed with this tier
     * @param retentionMillis a topic's retention; {@link Long#MAX_VALUE} for no limit
     * @param memory counts the catalog, in bytes
     * @param pools closed with this tier, before the object store that they call
     */
    Tier(
            TierSettings settings,
            MessageStore store,
            StateLog log,
            @Nullable ObjectStore objects,
            ToLongFunction<String> retentionMillis,
            MemoryAccount memory,
            TierPools pools,
            Clock clock) {
        this.settings = settings;
        this.store = store;
        this.log = log;
        this.pools = pools;
        this.clock = clock;
        memory.countBy(() -> state.catalog().heapBytes());
        // Other tables must not stop the uploads of a small catalog, or the disk would fill.
        BooleanSupplier mayGrow = () -> state.catalog().heapBytes() < settings.cacheBytes() || memory.hasRoomFor(1);
        Path indexes = store.settings().root().resolve(TierContext.DIRECTORY).resolve("index");
        context = objects == null
                ? null
                : new TierContext(
                        settings,
                        store,
                        log,
                        state,
                        objects,
                        new PackReader(objects, indexes, settings.cacheBytes(), settings.readWait(), pools.downloads()),
                        new BucketClock(objects, clock),
                        retentionMillis,
                        mayGrow,
                        clock);
        reader = new TierReader(state::catalog, context == null ? null : context.packs(), pools.prefetches(), clock);
        backlog = new OldestRecord(store.log(), state);
        tidyNanos = clock.monotonicNanos();
        store.localTier()
                .attach(
                        reader,
                        () -> isActive()
                                ? Math.max(state.persistedUploadedTo(), uploadedByMaster.offset())
                                : Long.MAX_VALUE,
                        settings.localBytes());
    }

    private boolean isActive() {
        return context != null || reader.isInUse();
    }

    /** False while the clock of an S3 service is unknown, or the broker's is ahead of it. Never calls the bucket. */
    boolean isClockConfirmed() {
        return context == null || context.bucketClock().confirms();
    }

    /** The estimated heap of what was read from the tier. */
    long cachedBytes() {
        return context == null ? 0 : context.packs().cachedBytes();
    }

    ExtensionPoint<StandbyProgress> standbys() {
        return standbys;
    }

    StateComponent state() {
        return state;
    }

    /** After the state log has started: lets queues that have lost their files continue after their messages in the tier. */
    void resumeLostQueues() throws IOException {
        ObjectCatalog catalog = state.catalog();
        if (settings.detach() || store.logEnd() == store.logStart()) {
            return;
        }
        for (QueueKey queue : catalog.queues()) {
            long uploadedTo = catalog.uploadedTo(queue);
            // A slave may still be copying the queue's records.
            if (queue.queueId() >= 0
                    && uploadedTo <= store.logEnd()
                    && store.begun(queue.topic()) < uploadedTo
                    && !store.hasQueue(queue.topic(), queue.queueId())) {
                try {
                    store.localTier().resumeQueue(queue, reader.endOffset(queue));
                } catch (IOException failure) {
                    throw new IOException(
                            "the consume queue " + queue + " is lost, and its end cannot be read from tiered storage: "
                                    + failure.getMessage() + "; repair the tier, and start the broker again",
                            failure);
                }
            }
        }
    }

    @Override
    public void start() {
        uploadedByMaster.forget();
        reader.setCatalogLags(false);
        CatalogLog changes = new CatalogLog(log, state, store.log());
        ObjectCatalog catalog = state.catalog();
        // New messages would get the offsets of uploaded ones, and would count as uploaded.
        boolean lostLog = catalog.uploadedTo() > store.logEnd();
        if (lostLog) {
            LOG.error(
                    "commit log ends before what was uploaded from it, so tiered storage is detached."
                            + " Run pharos restore to get its messages back logEnd=[{}] uploadedTo=[{}]",
                    store.logEnd(),
                    catalog.uploadedTo());
        }
        term = new Term(
                changes,
                context == null
                        ? null
                        : new TierMaster(context, changes, standbys.orElse(StandbyProgress.NONE), uploadFailures),
                lostLog || settings.detach() ? catalog.identity() : null);
    }

    /**
     * After an unplanned promotion, the other region's master may still run. It stops uploading and deleting once the
     * bucket's owner has a later generation than its catalog. Does not wait for the record.
     */
    void claimNextGeneration() {
        ObjectCatalog.Identity own = state.catalog().identity();
        if (own != null) {
            CatalogChange claim = new CatalogChange.Claim(new ObjectCatalog.Identity(own.id(), own.generation() + 1));
            for (byte[] record : TierState.recordsOf(claim, Integer.MAX_VALUE)) {
                var unused = log.commit(state, record);
            }
        }
    }

    @Override
    public void stop() {
        Term ending = term;
        term = null;
        if (ending != null) {
            ending.log.end();
        }
    }

    /**
     * Does the work that is due. Blocks, and must be called by one thread.
     *
     * @param now whether to upload and delete whatever the periods and the delays of retries
     * @return whether more is due
     */
    boolean step(boolean now) {
        Term current = term;
        try {
            if (current != null
                    && current.obsolete != null
                    && current.obsolete.equals(state.catalog().identity())) {
                int packs = state.catalog().packs().size();
                current.log.commit(new CatalogChange.Detach());
                LOG.warn("tiered storage detached, its objects stay and are no longer read packs=[{}]", packs);
            }
            tidy(current == null);
            if (current == null && context != null && (now || store.refusal().isPresent())) {
                uploadedByMaster.check(context, now, () -> reader.setCatalogLags(true));
            }
        } catch (IOException failure) {
            LOG.debug("maintenance of tiered storage failed, retrying", failure);
            return false;
        }
        return current != null && current.work != null && current.work.step(now);
    }

    /** Deletes the index copies of expired packs, and the working files of an earlier term. */
    private void tidy(boolean isSlave) throws IOException {
        if (context != null && clock.monotonicNanos() - tidyNanos >= 0) {
            tidyNanos = clock.monotonicNanos() + TIDY_PERIOD.toNanos();
            context.packs().retainIndexes(state.catalog().packs());
            if (isSlave) {
                Directories.delete(context.directory("spool"));
                Directories.delete(context.directory("backup"));
            }
        }
    }

    /** Never calls the object store, but may read the local disk. */
    TierStatus status() {
        ObjectCatalog catalog = state.catalog();
        String problem = problem();
        long oldest = -1;
        try {
            oldest = isActive() ? backlog.oldestMillis(catalog.uploadedTo()) : -1;
        } catch (IOException unreadable) {
            problem = "the commit log cannot be read: " + unreadable.getMessage();
        }
        List<Pack> packs = catalog.packs();
        List<ObjectCatalog.Backup> backups = catalog.backups();
        return new TierStatus(
                context == null ? "" : context.objects().url(),
                settings.backup(),
                packs.size(),
                catalog.storedBytes(),
                catalog.uploadedTo(),
                oldest < 0 ? 0 : Math.max(0, store.readableTo() - Math.max(store.logStart(), catalog.uploadedTo())),
                oldest < 0 ? 0 : Math.max(0, clock.wallMillis() - oldest),
                catalog.tombstones().size(),
                backups.isEmpty() ? 0 : backups.getLast().millis(),
                packs.isEmpty()
                        ? 0
                        : Math.max(
                                0,
                                Math.min(store.logStart(), catalog.uploadedTo())
                                        - packs.get(0).from()),
                uploadFailures.sum(),
                reader.failures(),
                problem);
    }

    private String problem() {
        Term current = term;
        if (context == null && reader.isInUse()) {
            return "the group uses tiered storage, and this broker has no tieredStoreUrl; set it as on the other replicas,"
                    + " or set it to off on the master to give up the tier's messages";
        }
        return current == null || current.work == null ? "" : current.work.problem();
    }

    /** The uncompressed bytes of each topic's records in the tier. */
    Map<String, Long> topicBytes() {
        return state.catalog().topicBytes();
    }

    /** For each topic that has any, the number of unexpired messages that only the tier has. Reads every such queue. */
    Map<String, Long> tierOnlyMessages() throws IOException {
        Map<String, Long> messages = new TreeMap<>();
        for (var queue : state.catalog().queues()) {
            long count = store.localTier().localMin(queue) - store.minOffset(queue.topic(), queue.queueId());
            if (count > 0) {
                messages.merge(queue.topic(), count, Long::sum);
            }
        }
        return messages;
    }

    /** Compares the object store with the catalog. With {@code deep}, it reads every object and checks all checksums. */
    TierVerification verify(boolean deep) throws IOException {
        if (context == null) {
            throw new IOException("this broker has no tiered storage; set tieredStoreUrl");
        }
        return TierVerification.of(context.objects(), state::catalog, deep);
    }

    @Override
    public void close() {
        stop();
        pools.close();
        if (context != null) {
            context.objects().close();
        }
    }
}
