package io.pharos.broker.retention.policy;

import io.pharos.base.EventLoop;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.TierKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.topic.TopicCheck;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.store.QueueName;
import io.pharos.store.queue.QueueKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retention per topic, by the attribute {@code reserve.time}. */
public final class RetentionFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionFeature.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    /** A consumer has this long to pop a message again before its segment or pack may be deleted. */
    private static final Duration LEASE_GRACE = Duration.ofHours(1);

    private static final int MAX_LOGGED_TOPICS = 20;

    private final StorageFeature storage;
    private final LiveConfig config;
    private final Topics topics;
    private final RetentionTable table = new RetentionTable();
    private final MemoryAccount memory;
    private final RetentionPolicy policy;
    private final Expirer expirer;
    private final ExtensionPoint<Expirer.Leases> leases = new ExtensionPoint<>(Expirer.Leases.class);
    private final ExtensionPoint<ClockCheck> clockChecks = new ExtensionPoint<>(ClockCheck.class);
    private final ExtensionPoint<PendingChanges> pending = new ExtensionPoint<>(PendingChanges.class);
    private final ExtensionPoint<Holds> holds = new ExtensionPoint<>(Holds.class);
    private final EventLoop thread;

    /** Creates the feature, which closes {@code thread} when the broker stops. */
    public RetentionFeature(FeatureContext context, StorageFeature storage, Topics topics, EventLoop thread) {
        config = context.config();
        this.thread = thread;
        this.storage = storage;
        this.topics = topics;
        memory = context.memory().open("retention", MemoryBudget.Kind.STORED, 1).countBy(table::bytes);
        policy = new RetentionPolicy(
                topics,
                table,
                () -> context.config().live().retention().keep().toMillis(),
                TierKeys.isConfigured(context.config().get()),
                this::pendingTopics);
        // The state log pins the whole commit log until it is restored, so nothing was deleted before this.
        storage.store().expireBy(policy);
        holdClockJumps(context.config().get());
        storage.store().expiry().keepWaiting(this::leased);
        expirer = new Expirer(
                topics,
                table,
                storage.store(),
                storage.state(),
                memory,
                this::firstKept,
                () -> clockChecks.all().stream().allMatch(ClockCheck::isConfirmed),
                this::pendingTopics,
                context.clock());
    }

    private Set<String> pendingTopics() {
        return pending.orElse(Set::of).topics();
    }

    private void holdClockJumps(BrokerConfig config) {
        storage.store().expiry().holdClockJumps(Duration.ofSeconds(config.get(BrokerKeys.CLOCK_JUMP_HOLD_SECONDS)));
    }

    private Map<QueueKey, Long> leased() {
        Long since = storage.store().expiry().cutoff(LEASE_GRACE.toMillis()).millis();
        Map<QueueKey, Long> first = new HashMap<>();
        firstKept(topics.all().keySet().stream().collect(Collectors.toMap(topic -> topic, topic -> since)))
                .forEach((queue, offset) -> first.put(new QueueKey(queue.topic(), queue.queueId()), offset));
        return first;
    }

    /** The leased messages, and those that wait for a group. */
    private Map<QueueName, Long> firstKept(Map<String, Long> millisByTopic) {
        Map<QueueName, Long> lowest =
                new HashMap<>(leases.orElse(cutoffs -> Map.of()).lowestVisibleAfter(millisByTopic));
        holds().firstHeld().forEach((queue, offset) -> lowest.merge(queue, offset, Math::min));
        return lowest;
    }

    public Holds holds() {
        return holds.orElse(Holds.NONE);
    }

    private void expire() {
        holds().releaseOld();
        expirer.run();
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extensionPoint(leases);
        broker.extensionPoint(holds);
        broker.extensionPoint(clockChecks);
        broker.extensionPoint(pending);
        broker.state(table);
        broker.wayBack(table.wayBack()
                .naming(() -> WayBack.names(topics.all(), topic -> table.has(topic.name())))
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> WayBack.phrase(
                                "the older messages of the topics ",
                                WayBack.names(
                                        topics.all(),
                                        topic -> retentionMillis(topic.name())
                                                > config.live()
                                                        .retention()
                                                        .keep()
                                                        .toMillis()),
                                ", whose retention exceeds fileReservedTime; raise that with 'pharos config set'")));
        broker.onConfigure(this::holdClockJumps);
        broker.masterService(expirer);
        broker.job(expirer.job());
        broker.extend(
                TopicCheck.class, new RetentionChanges(table, storage.state().changesOf(table), memory));
        broker.onStart(this::start);
        broker.onStop(StopStage.FINISH, report -> {
            expirer.stop();
            thread.close();
        });
    }

    private void start() {
        List<String> inherited = policy.inherited();
        if (!inherited.isEmpty()) {
            LOG.warn(
                    "reserve.time from Apache RocketMQ can keep messages longer than fileReservedTime, but expires none"
                            + " earlier until 'pharos topic update --retention' sets it count=[{}] topics=[{}]",
                    inherited.size(),
                    inherited.stream()
                            .limit(MAX_LOGGED_TOPICS)
                            .map(Quoted::bounded)
                            .collect(Collectors.joining(",")));
        }
        var unused = thread.every(PERIOD, this::expire);
    }

    public Purger purger() {
        return new Purger(topics, table, storage.store(), storage.state().changesOf(table), memory);
    }

    /** Checks the topics that are due, without the wait for the next period. */
    public CompletableFuture<Void> runDue() {
        return CompletableFuture.runAsync(this::expire, thread);
    }

    public RetentionPolicy policy() {
        return policy;
    }

    /** A topic's retention; {@link Long#MAX_VALUE} if it has no end. */
    public long retentionMillis(String topic) {
        return policy.retentionMillis(topic);
    }
}
