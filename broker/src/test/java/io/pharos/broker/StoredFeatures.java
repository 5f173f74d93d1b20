package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopReport;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.retention.tier.PendingRestore;
import io.pharos.broker.state.access.KnownGroups;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.group.GroupsFeature;
import io.pharos.broker.state.offset.Directory;
import io.pharos.broker.state.offset.LagFacts;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.OffsetsFeature;
import io.pharos.broker.state.offset.Reports;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.state.topic.TopicsFeature;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.MessageStore;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The features that keep tables on the disk, as a master without a port and without periodic work. */
final class StoredFeatures {
    private final Assembly assembly;
    private final BrokerThreads threads;
    private final StorageFeature storage;
    private final TopicsFeature topics;
    private final GroupsFeature groups;
    private final OffsetsFeature offsets;

    StoredFeatures(Path folder, ManualClock clock) throws Exception {
        LiveConfig config = new LiveConfig(BrokerRig.config(folder), clock);
        ManualScheduler never = new ManualScheduler(clock);
        FeatureContext context = context(config, never, clock);
        Arrivals arrivals = new Arrivals();
        threads = BrokerThreads.start(config.get(), clock);
        storage =
                new StorageFeature(config, new PendingRestore(config), arrivals, never, never, threads.state(), clock);
        assembly = new Assembly(
                config, storage, Broker.access(config.get(), never, clock).rules(), threads, arrivals);
        topics = assembly.add(new TopicsFeature(context, storage));
        assembly.extensionPoint(new ExtensionPoint<>(KnownGroups.class));
        groups = assembly.add(new GroupsFeature(context, storage.state()));
        offsets = assembly.add(new OffsetsFeature(context, storage, topics.table(), groups.table()));
        assembly.recover(context.logLimiter());
        storage.state().lead();
        storage.becomeMaster();
    }

    static FeatureContext context(LiveConfig config, Scheduler scheduler, Clock clock) {
        return new FeatureContext(
                config,
                MemoryBudget.ofHeap(),
                scheduler,
                scheduler,
                new LogLimiter(clock, "requests", Duration.ofSeconds(10), 20),
                clock,
                AccessGuard.OPEN);
    }

    /** Adds a feature after the recovery, and runs its periodic work. */
    <F extends Feature> F start(F feature) {
        assembly.add(feature);
        assembly.start();
        return feature;
    }

    StorageFeature storage() {
        return storage;
    }

    MessageStore store() {
        return storage.store();
    }

    StateLog state() {
        return storage.state();
    }

    Topics topics() {
        return topics.table();
    }

    Groups groups() {
        return groups.table();
    }

    Offsets offsets() {
        return offsets.table();
    }

    void showLag(BrokerMetrics metrics, Clock clock) {
        Directory names = new Directory() {
            @Override
            public TopicConfig topic(String topic) {
                return topics().find(topic);
            }

            @Override
            public boolean hasGroup(String group) {
                return groups.table().contains(group);
            }

            @Override
            public Collection<String> groups() {
                return groups.table().all().keySet();
            }

            @Override
            public Set<String> subscribed(String group) {
                return Set.of();
            }
        };
        Reports reports = new Reports(offsets(), offsets.queues(), names, null, null, clock, new LagFacts() {});
        offsets.showLag(metrics, reports.lag(), clock);
    }

    /** Returns the problems of the stop. */
    List<String> close() {
        StopReport report = new StopReport();
        assembly.shutDown(report);
        threads.end();
        return report.problems();
    }
}
