package io.pharos.broker.send.dedup;

import static io.pharos.broker.core.request.RequestDescriptor.client;

import io.pharos.base.Scheduler;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.send.timer.Timers;
import io.pharos.broker.send.transaction.TransactionsFeature;
import io.pharos.broker.state.topic.TopicCheck;
import io.pharos.broker.state.topic.TopicMetrics;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.extension.GetDedupWindow;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.FindEarlierSends;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deduplication of sends to the topics that have a window. */
public final class DedupFeature implements Feature, MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(DedupFeature.class);

    private static final Duration PERIOD = Duration.ofMillis(250);

    private final StorageFeature storage;
    private final Topics topics;
    private final Timers timers;
    private final Scheduler background;
    private final LogLimiter logLimiter;
    private final BackgroundJob job = new BackgroundJob("deduplication index");
    private final TopicMetrics metrics;
    private final DedupState ids;
    private final Deduplicator deduplicator;
    private final RecoveredSends recovered;
    private final ExtensionPoint<EarlierSends> earlier = new ExtensionPoint<>(EarlierSends.class);
    private final AtomicBoolean isRebuilding = new AtomicBoolean();
    private boolean isStopped;

    public DedupFeature(
            FeatureContext context,
            StorageFeature storage,
            Topics topics,
            TransactionsFeature transactions,
            Timers timers,
            Executor lookups) {
        this.storage = storage;
        this.topics = topics;
        this.timers = timers;
        background = context.background();
        logLimiter = new LogLimiter(context.clock(), "deduplication", Duration.ofSeconds(10), 5);
        metrics = new TopicMetrics(context.config().get(), topics);
        MessageStore store = storage.store();
        ids = new DedupState(store.settings().root().resolve("dedup"), store, this::longestWindow, context.clock());
        recovered = new RecoveredSends(store, transactions::isOpen);
        deduplicator = new Deduplicator(
                ids,
                store,
                storage.state(),
                context.memory(),
                new Deduplicator.Context(
                        () -> context.config().get().get(BrokerKeys.DEDUP_MAX_IDS),
                        lookups,
                        transactions::isUndecided,
                        transactions::isRolledBack,
                        metrics.counter("pharos_duplicate_messages_total", "Repeated messages that were not stored."),
                        metrics.counter(
                                "pharos_dedup_unverified_total",
                                "Possible duplicates whose first message was deleted or unreachable."),
                        earlier,
                        logLimiter,
                        context.clock()));
    }

    private long longestWindow() {
        return topics.all().values().stream()
                .mapToLong(Deduplication::windowOf)
                .max()
                .orElse(0);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(ids);
        broker.wayBack(ids.wayBack()
                .naming(() -> WayBack.names(topics.all(), topic -> Deduplication.windowOf(topic) > 0)));
        // A new replica rebuilds its index from its local log.
        storage.store().localTier().keepLocal(this::longestWindow);
        broker.sendStage(new DedupStage(deduplicator, timers, recovered));
        broker.masterService(this);
        broker.extend(TopicCheck.class, this::requireLevel);
        broker.requests(client(GetDedupWindow.SPEC, Action.PUB)
                        .onTopic(GetDedupWindow::topic)
                        .onAnyReplica())
                .onEventLoop(GetDedupWindow.SPEC, Handler.answering((request, exchange) -> window(request.topic())));
        broker.extensionPoint(earlier);
        broker.requests(RequestDescriptor.replica(FindEarlierSends.SPEC, Action.GET))
                .onEventLoop(
                        FindEarlierSends.SPEC,
                        (request, exchange) -> deduplicator
                                .find(request, windowOf(request.topic()))
                                .thenApply(Reply::ok));
        broker.metrics(shown -> {
            metrics.register(shown);
            shown.gauge("pharos_dedup_ids", "Ids that count toward dedupMaxIds.", ids::ids);
            shown.gauge("pharos_dedup_index_bytes", "Size of the deduplication index.", ids::indexBytes);
        });
        broker.runtimeInfo(() -> Map.of(
                "pharosDedupIds", Long.toString(ids.ids()), "pharosDedupReady", Boolean.toString(ids.isComplete())));
        broker.job(job);
        broker.onStart(() -> background.every(PERIOD, this::maintain));
        broker.onStop(StopStage.FINISH, report -> stopMaintenance());
    }

    /** The first deduplication window raises the feature level. */
    private void requireLevel(List<? extends TopicCheck.Change> changes) {
        if (changes.stream()
                .map(TopicCheck.Change::after)
                .anyMatch(topic -> topic != null && Deduplication.windowOf(topic) > 0)) {
            try {
                storage.state().requireLevel(ids);
            } catch (StoreRefused refused) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        Deduplication.WINDOW_ATTRIBUTE + " not set: " + refused.getMessage());
            }
        }
    }

    private long windowOf(String name) {
        TopicConfig topic = topics.find(name);
        return topic == null ? 0 : Deduplication.windowOf(topic);
    }

    private Reply window(String name) {
        long window = windowOf(name);
        return window == 0 ? Reply.OK : Reply.ok(ExtFields.of(Deduplication.WINDOW_FIELD, Long.toString(window)));
    }

    @Override
    public void start() {
        // A short gap closes before the first send.
        boolean unused = maintain(true);
        deduplicator.start();
    }

    @Override
    public void stop() {
        deduplicator.stop();
    }

    private void maintain() {
        deduplicator.releaseApplied();
        if (!isRebuilding.getAndSet(true)) {
            continueRebuild();
        }
    }

    /** One step a task, so that the other background work gets its turn. */
    private void continueRebuild() {
        if (maintain(storage.role().isMaster())) {
            background.schedule(Duration.ZERO, this::continueRebuild);
        } else {
            isRebuilding.set(false);
        }
    }

    /** Returns whether the rebuild has advanced. */
    private synchronized boolean maintain(boolean isMaster) {
        if (isStopped) {
            return false;
        }
        try {
            ids.expire();
            boolean advanced = ids.rebuildStep(isMaster);
            if (advanced) {
                storage.state().snapshots().touch(ids);
            }
            job.succeeded();
            return advanced;
        } catch (IOException | UncheckedIOException failure) {
            job.failed(failure);
            if (logLimiter.allows()) {
                LOG.error("deduplication index not updated, retrying reason=[{}]", failure.toString());
            }
            return false;
        }
    }

    private synchronized void stopMaintenance() {
        isStopped = true;
    }
}
