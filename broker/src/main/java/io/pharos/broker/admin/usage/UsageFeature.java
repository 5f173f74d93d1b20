package io.pharos.broker.admin.usage;

import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.base.Clock;
import io.pharos.broker.config.TierKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.retention.policy.RetentionFeature;
import io.pharos.broker.retention.tier.TierFeature;
import io.pharos.broker.retention.tier.TierStatus;
import io.pharos.broker.retention.tier.TierVerification;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.internal.storage.VerifyTier;
import io.pharos.remoting.Handler;
import io.pharos.store.MessageStore;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests and metrics that show what a broker stores, and the verification of its tiered storage. */
public final class UsageFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(UsageFeature.class);
    private static final int MAX_EXAMPLES = 20;
    private static final int MAX_TOPIC_SERIES = 1_000;

    private final Clock clock;
    private final TierFeature tier;
    private final Executor verifying;
    private final StorageReport report;
    private final TopicSizes sizes;
    private final LongSupplier windowSeconds;
    private final AtomicBoolean isVerifying = new AtomicBoolean();

    public UsageFeature(
            FeatureContext context,
            MessageStore store,
            Topics topics,
            RetentionFeature retention,
            TierFeature tier,
            Executor verifying) {
        this.verifying = verifying;
        this.tier = tier;
        clock = context.clock();
        report = new StorageReport(store, topics, retention, tier, clock);
        sizes = new TopicSizes(report, clock);
        windowSeconds = () -> context.config().get().get(TierKeys.WINDOW_SECONDS);
    }

    @Override
    public void contribute(Contributions broker) {
        Executor admin = broker.pool(Pool.ADMIN);
        broker.requests(query(GetStorageStatus.SPEC), query(VerifyTier.SPEC))
                .on(admin, GetStorageStatus.SPEC, Handler.answering((request, exchange) -> status(request)))
                .onEventLoop(VerifyTier.SPEC, (request, exchange) -> verify(request.deep()));
        broker.metrics(metrics -> register(metrics, admin));
        broker.onStop(StopStage.QUIESCE, stop -> warnOfTierOnlyMessages());
    }

    public TopicSizes sizes() {
        return sizes;
    }

    private Reply status(GetStorageStatus request) {
        try {
            return Reply.ok(report.status(request.topic(), request.maxTopics()).encode());
        } catch (IOException failure) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "storage not measured: " + failure.getMessage());
        }
    }

    /** A verification can take hours, so it gets a thread of its own. */
    private CompletionStage<Reply> verify(boolean deep) {
        if (isVerifying.getAndSet(true)) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "an earlier verification still runs; the broker's log will have its result");
        }
        return CompletableFuture.supplyAsync(() -> verifyNow(deep), verifying);
    }

    private Reply verifyNow(boolean deep) {
        try {
            TierVerification found = tier.verify(deep);
            List<String> examples = Stream.of(
                            examples("missing ", found.missing()),
                            examples("corrupt ", found.corrupt()),
                            examples("stray ", found.strays()))
                    .flatMap(List::stream)
                    .toList();
            LOG.info(
                    "tiered storage verified deep=[{}] missing=[{}] corrupt=[{}] strays=[{}] examples=[{}]",
                    deep,
                    found.missing().size(),
                    found.corrupt().size(),
                    found.strays().size(),
                    String.join(", ", examples));
            return Reply.ok(new VerifyTier.Answer(
                            found.packs(),
                            found.bytes(),
                            found.missing().size(),
                            found.corrupt().size(),
                            found.strays().size(),
                            examples)
                    .encode());
        } catch (IOException failure) {
            LOG.warn("tiered storage not verified reason=[{}]", failure.getMessage());
            return Reply.failed(ResponseCode.SYSTEM_ERROR, "tiered storage not verified: " + failure.getMessage());
        } finally {
            isVerifying.set(false);
        }
    }

    private static List<String> examples(String kind, List<String> keys) {
        return keys.stream().limit(MAX_EXAMPLES).map(key -> kind + key).toList();
    }

    private void register(BrokerMetrics metrics, Executor measuring) {
        metrics.gauges(
                "pharos_topic_stored_bytes",
                "Uncompressed bytes of a topic in a tier.",
                List.of("topic", "tier"),
                all -> {
                    List<StorageStatus.Topic> measured = sizes.get(measuring).orElse(List.of());
                    for (StorageStatus.Topic topic : measured.subList(0, Math.min(measured.size(), MAX_TOPIC_SERIES))) {
                        all.call((double) topic.localBytes(), topic.name(), "local");
                        if (tier.isConfigured()) {
                            all.call((double) topic.tierBytes(), topic.name(), "second");
                        }
                    }
                });
        gauge(
                metrics,
                "pharos_tier_healthy",
                "0 while tiered storage reports a problem.",
                status -> status.problem().isEmpty() ? 1 : 0);
        gauge(metrics, "pharos_tier_stored_bytes", "Size of the packs in tiered storage.", status ->
                (double) status.storedBytes());
        gauge(metrics, "pharos_tier_objects", "Packs in tiered storage.", status -> (double) status.packs());
        gauge(metrics, "pharos_tier_pending_deletes", "Objects that wait for their deletion.", status ->
                (double) status.pendingDeletes());
        gauge(metrics, "pharos_tier_upload_lag_bytes", "Bytes of the commit log that are not uploaded.", status ->
                (double) status.lagBytes());
        gauge(
                metrics,
                "pharos_tier_upload_lag_seconds",
                "Age of the oldest record that is not uploaded.",
                status -> status.lagMillis() / 1e3);
        gauge(metrics, "pharos_tier_window_seconds", "The setting tieredWindowSeconds.", status ->
                (double) windowSeconds.getAsLong());
        gauge(
                metrics,
                "pharos_tier_backup_timestamp_seconds",
                "The time to which a restore would return.",
                status -> status.backupMillis() / 1e3);
        counter(
                metrics,
                "pharos_tier_upload_failures_total",
                "Failed uploads and deletions.",
                TierStatus::uploadFailures);
        counter(
                metrics,
                "pharos_tier_read_failures_total",
                "Failed reads from tiered storage.",
                TierStatus::readFailures);
    }

    private void gauge(BrokerMetrics metrics, String name, String help, ToDoubleFunction<TierStatus> value) {
        metrics.gauge(name, help, () -> value.applyAsDouble(tier.status()));
    }

    private void counter(BrokerMetrics metrics, String name, String help, ToLongFunction<TierStatus> value) {
        CounterWithCallback unused = CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(BrokerMetrics.labels().toArray(String[]::new))
                .callback(all -> all.call((double) value.applyAsLong(tier.status()), metrics.values()))
                .register(metrics.server().registry());
    }

    private void warnOfTierOnlyMessages() {
        TierStatus status = tier.status();
        if (status.tierOnlyLogBytes() > 0) {
            LOG.warn(
                    "older messages exist only in tiered storage, and Apache RocketMQ cannot read them from this store url=[{}] logBytes=[{}]",
                    status.url(),
                    status.tierOnlyLogBytes());
        }
    }
}
