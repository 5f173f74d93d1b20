package io.pharos.broker.retention.tier;

import io.pharos.base.EventLoop;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.S3Keys;
import io.pharos.broker.config.TierKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.MemoryPool;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.retention.policy.ClockCheck;
import io.pharos.broker.retention.policy.RetentionFeature;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.tier.TierPools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Tiered storage. A broker without it gets no thread, and loads no client. */
public final class TierFeature implements Feature {
    private static final Duration PERIOD = Duration.ofMillis(200);

    /** Shorter than the clients' timeouts. A directory gets longer, because reads wait for the local disk too. */
    private static final Duration BUCKET_WAIT = Duration.ofSeconds(2);

    private static final Duration DIRECTORY_WAIT = Duration.ofSeconds(20);

    private final boolean configured;
    private final long localBytes;
    private final Tier tier;
    private volatile String formerName = "";
    private final @Nullable EventLoop thread;

    /**
     * The tier's executors, which it closes when the broker stops.
     *
     * @param work uploads and deletes; null if {@code tieredStoreUrl} is empty
     */
    public record Threads(@Nullable EventLoop work, TierPools reads) {}

    public TierFeature(FeatureContext context, StorageFeature storage, RetentionFeature retention, Threads threads)
            throws IOException {
        BrokerConfig config = context.config().get();
        String url = config.get(TierKeys.URL);
        configured = TierKeys.isConfigured(config);
        thread = threads.work();
        localBytes = config.get(TierKeys.LOCAL_BYTES);
        MemoryPool cache = context.memory().reserve(MemoryPool.Use.TIER_CACHE);
        TierSettings settings = new TierSettings(
                config.get(BrokerKeys.BROKER_CLUSTER_NAME),
                config.get(BrokerKeys.BROKER_NAME),
                Duration.ofSeconds(config.get(TierKeys.WINDOW_SECONDS)),
                localBytes,
                config.get(TierKeys.BACKUP),
                url.equals(TierKeys.OFF),
                cache.capacityBytes(),
                ObjectStores.isS3(url) ? BUCKET_WAIT : DIRECTORY_WAIT,
                () -> BackupSettings.of(context.config().get()),
                () -> formerName,
                () -> siteOf(context.config().get(), storage));
        ObjectStore objects = configured ? ObjectStores.open(url, S3Keys.settings(config)) : null;
        tier = new Tier(
                settings,
                storage.store(),
                storage.state(),
                objects,
                retention::retentionMillis,
                context.memory().open("tier", MemoryBudget.Kind.STORED, 1),
                threads.reads(),
                context.clock());
        cache.countBy(tier::cachedBytes);
    }

    private static Site siteOf(BrokerConfig config, StorageFeature storage) {
        Path root = storage.store().settings().root().toAbsolutePath().normalize();
        return new Site(config.get(BrokerKeys.BROKER_IP1) + ":" + root, config.list(BrokerKeys.NAMESRV_ADDR));
    }

    /** Lets this group take over the prefix that it owned as {@code CLUSTER/NAME}. */
    public void renamedFrom(String name) {
        formerName = name;
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extend(ClockCheck.class, tier::isClockConfirmed);
        broker.extensionPoint(tier.standbys());
        broker.state(tier.state());
        broker.wayBack(tier.state()
                .wayBack()
                .statedIf(() -> configured)
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> WayBack.phrase(
                                "the messages of the topics ",
                                tierOnlyMessages().keySet(),
                                " that are only in tiered storage; let them expire, or consume them and add --force")));
        broker.masterService(tier);
        broker.onRecover(tier::resumeLostQueues);
        broker.onStart(() -> {
            if (thread != null) {
                thread.every(PERIOD, () -> work(false));
            }
        });
        broker.onStop(StopStage.QUIESCE, report -> {
            tier.close();
            if (thread != null) {
                thread.close();
            }
        });
    }

    /** Uploads and deletes without waiting for a window or a period. Completes at once without tiered storage. */
    public CompletableFuture<Void> runNow() {
        return thread == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> work(true), thread);
    }

    private void work(boolean now) {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = tier.step(now);
        }
    }

    /** Whether {@code tieredStoreUrl} names an object store. */
    public boolean isConfigured() {
        return configured;
    }

    /** The setting {@code tieredLocalBytes}. */
    public long localBytes() {
        return localBytes;
    }

    /** See {@link Tier#claimNextGeneration}. */
    public void claimNextGeneration() {
        tier.claimNextGeneration();
    }

    /** See {@link Tier#status}. */
    public TierStatus status() {
        return tier.status();
    }

    /** See {@link Tier#topicBytes}. */
    public Map<String, Long> topicBytes() {
        return tier.topicBytes();
    }

    /** See {@link Tier#tierOnlyMessages}. */
    public Map<String, Long> tierOnlyMessages() throws IOException {
        return tier.tierOnlyMessages();
    }

    /** See {@link Tier#verify}. */
    public TierVerification verify(boolean deep) throws IOException {
        return tier.verify(deep);
    }
}
