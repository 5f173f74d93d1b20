package io.pharos.broker.state.offset;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopReport;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.ReplayedDeletions;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The table of consumer offsets. {@link ProgressFeature} serves its requests. */
public final class OffsetsFeature implements Feature {
    private static final Duration APPEND_PERIOD = Duration.ofMillis(100);

    /** Includes the copies made while the table is written: 550,000 offsets on the default heap. */
    private static final int HEAP_PER_OFFSET = 470;

    private static final int RETAINED_PER_OFFSET = 160;

    private final LiveConfig config;
    private final StorageFeature storage;
    private final Topics topics;
    private final Groups groups;
    private final Scheduler background;
    private final StoreQueues queues;
    private final Offsets offsets;
    private Scheduler.@Nullable Cancellation maintenance;
    private long maintenanceMillis;

    public OffsetsFeature(FeatureContext context, StorageFeature storage, Topics topics, Groups groups)
            throws IOException {
        config = context.config();
        background = context.background();
        this.storage = storage;
        this.topics = topics;
        this.groups = groups;
        queues = new StoreQueues(storage.store(), topics);
        offsets = Offsets.open(
                config.get().configFolder().resolve("consumerOffset.json"),
                storage.store().reserve().forJournal(),
                queues,
                context.clock(),
                context.memory().heapBytes() / HEAP_PER_OFFSET,
                context.memory().open("offsets", MemoryBudget.Kind.STORED, RETAINED_PER_OFFSET),
                storage.state());
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extensionPoint(offsets.popProgress());
        broker.state(offsets.replicated());
        broker.masterService(offsets.replicated());
        broker.extend(ReplayedDeletions.class, offsets.replicated()::forgetTopic);
        broker.extensionPoint(offsets.positions().starts().peers());
        broker.extensionPoint(offsets.positions().starts().keptTopics());
        broker.onConfigure(next -> rescheduleMaintenance(next, false));
        broker.onStart(() -> {
            rescheduleMaintenance(config.get(), true);
            background.every(APPEND_PERIOD, offsets::note);
        });
        broker.onStop(
                StopStage.FINISH,
                report -> write(report, () -> {
                    offsets.maintain();
                    offsets.note();
                }));
        broker.onStop(StopStage.PERSIST, report -> write(report, offsets::persist));
    }

    /** Registers the metrics of consumer lag, whose time limits use a clock. */
    public void showLag(BrokerMetrics metrics, GroupLag lag, Clock limits) {
        new LagMetrics(metrics, topics, groups, lag, ages(limits), limits).register();
    }

    public LagAges ages(Clock time) {
        return new LagAges(queues, storage.store()::earliestTime, time);
    }

    private synchronized void rescheduleMaintenance(BrokerConfig next, boolean starting) {
        long millis = next.get(BrokerKeys.FLUSH_CONSUMER_OFFSET_INTERVAL);
        if (maintenance == null ? !starting : millis == maintenanceMillis) {
            return;
        }
        if (maintenance != null) {
            maintenance.cancel();
        }
        maintenanceMillis = millis;
        maintenance = background.every(Duration.ofMillis(millis), offsets::maintain);
    }

    private static void write(StopReport report, Contributions.Task task) {
        try {
            if (!report.haveSnapshotsFailed()) {
                task.run();
            }
        } catch (IOException | UncheckedIOException failure) {
            report.snapshotsFailed(failure);
        }
    }

    public Offsets table() {
        return offsets;
    }

    public QueueLookup queues() {
        return queues;
    }
}
