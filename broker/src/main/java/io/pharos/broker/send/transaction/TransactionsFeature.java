package io.pharos.broker.send.transaction;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.schedule.WorkLoop;
import io.pharos.broker.send.delay.WaitingRoom;
import io.pharos.broker.send.timer.Timers;
import io.pharos.broker.state.offset.Commit;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.TopicMetrics;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.broker.storage.store.StoreSetup;
import io.pharos.broker.storage.takeover.ApacheTransactions;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.ResumeCheckHalfMessage;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjDoubleConsumer;
import java.util.function.ObjLongConsumer;

/** Half messages, their decisions and the checks of undecided ones. */
public final class TransactionsFeature implements Feature {
    /** Includes the copies made for a snapshot: 130,000 open transactions on the default heap. */
    private static final int HEAP_PER_TRANSACTION = 2_048;

    private final StorageFeature storage;
    private final MemoryAccount memory;
    private final Topics topics;
    private final Offsets offsets;
    private final Timers timers;
    private final WaitingRoom levels;
    private final int maxOpen;
    private final LogLimiter logLimiter;
    private final AccessGuard guard;
    private final TopicMetrics metrics;
    private final Map<Decision, ObjLongConsumer<String>> decisions;
    private final ObjDoubleConsumer<String> durations;
    private final TransactionTable open;
    private final DiscardedTransactions discarded;
    private final Transactions transactions;
    private final TransactionChecks checks;
    private volatile TransactionSettings settings;

    public TransactionsFeature(
            FeatureContext context,
            StorageFeature storage,
            Topics topics,
            Offsets offsets,
            Clients clients,
            Timers timers,
            Executor lookups) {
        BrokerConfig config = context.config().get();
        this.storage = storage;
        this.topics = topics;
        this.offsets = offsets;
        this.timers = timers;
        levels = new WaitingRoom(StoreSetup.delays(config));
        maxOpen = (int) (context.memory().heapBytes() / HEAP_PER_TRANSACTION);
        settings = settingsOf(config, maxOpen);
        logLimiter = new LogLimiter(context.clock(), "transactions", Duration.ofSeconds(10), 20);
        // Source of names and buckets: Apache RocketMQ's BrokerMetricsManager.
        metrics = new TopicMetrics(config, topics);
        decisions = Map.of(
                Decision.COMMIT, metrics.counter("rocketmq_commit_messages_total", "Committed transactions."),
                Decision.ROLLBACK, metrics.counter("rocketmq_rollback_messages_total", "Rolled back transactions."),
                Decision.DISCARD,
                        metrics.counter(
                                "pharos_discarded_transactions_total",
                                "Transactions that no producer decided in time."));
        durations = metrics.histogram(
                "rocketmq_finish_message_latency",
                "Milliseconds from a half message to its decision.",
                1,
                5,
                10,
                100,
                1_000,
                5_000,
                60_000,
                600_000,
                3_600_000);
        MessageStore store = storage.store();
        open = new TransactionTable(store, visitor -> ApacheTransactions.replay(store, visitor));
        memory = context.memory()
                .open("transactions", MemoryBudget.Kind.STORED, 1)
                .countBy(open::retainedBytes);
        discarded = new DiscardedTransactions(() -> oldestHalf(store));
        transactions = new Transactions(
                open,
                discarded,
                new Parking(store, topics),
                storage.state(),
                new Transactions.Context(() -> settings, this::delayed, lookups, this::ended, context.clock()));
        guard = context.guard();
        // Anybody can join a producer group, and a check has the message.
        TransactionChecker checker = TransactionHandlers.checker(
                config.get(BrokerKeys.BROKER_NAME),
                (group, topic) -> clients.nextProducer(
                        group, producer -> guard.allows(producer, Action.PUB, Resource.topic(topic))));
        checks = new TransactionChecks(
                open, transactions, checker, storage.state(), topics, this::storeOffset, logLimiter);
    }

    private static TransactionSettings settingsOf(BrokerConfig config, int maxOpen) {
        return new TransactionSettings(
                !config.get(BrokerKeys.REJECT_TRANSACTION_MESSAGE),
                config.get(BrokerKeys.TRANSACTION_TIME_OUT),
                config.get(BrokerKeys.TRANSACTION_CHECK_INTERVAL),
                config.whole(BrokerKeys.TRANSACTION_CHECK_MAX),
                TimeUnit.HOURS.toMillis(config.get(BrokerKeys.FILE_RESERVED_TIME)),
                maxOpen);
    }

    private static long oldestHalf(MessageStore store) {
        try {
            return store.minOffset(TransactionFormat.HALF_TOPIC, 0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void contribute(Contributions broker) {
        // A transaction that is being discarded must always be in one of these two. Timers precede both, and are read
        // after them, so that a drain never misses a commit that starts a timer.
        broker.state(discarded);
        broker.state(open);
        transactions.limits().forEach(memory::report);
        broker.runtimeInfo(() -> Map.of(RuntimeKeys.OPEN_TRANSACTIONS, Integer.toString(open.size())));
        broker.sendStage(new TransactionStage(
                transactions, timers, storage.store().settings().delays(), memory));
        broker.masterService(checks);
        WorkLoop.Handle unused = storage.scheduler().add("transactions", checks);
        RequestTable.Builder table = broker.requests(
                client(EndTransaction.SPEC, Action.PUB)
                        .on(TransactionsFeature::namedTopic)
                        .relayed(),
                query(ListTransactions.SPEC).onTopic(ListTransactions::topic),
                operator(ResumeCheckHalfMessage.SPEC, Action.UPDATE)
                        .on(request -> List.of())
                        .onRecord(request -> Resource.offsetIn(request.messageId())),
                // Update on topics alone is the right to reset offsets, which every consumer of ACL 1.0 has.
                operator(ResolveTransaction.SPEC, Action.UPDATE)
                        .on(request -> List.of(Resource.topic(Resource.ALL), Resource.CLUSTER)));
        new TransactionHandlers(transactions, guard, logLimiter)
                .enter(table, storage.afterCatchUp(broker.pool(Pool.ADMIN)));
        broker.onConfigure(next -> settings = settingsOf(next, maxOpen));
        broker.metrics(shown -> {
            metrics.register(shown);
            shown.gauges(
                    "rocketmq_half_messages",
                    "Open transactions.",
                    List.of("topic"),
                    all -> open.countByTopic().forEach((topic, count) -> all.call(count.doubleValue(), topic)));
        });
        broker.onStop(StopStage.FINISH, report -> {
            if (storage.role().isMaster()) {
                storage.storeFinalProgress("transactions", checks::report);
            }
        });
    }

    /**
     * The handler checks the half message's own topic in any case. A Java producer with a namespace has it in its
     * group, but leaves it out of the topic, which then names another topic.
     */
    private static List<Resource> namedTopic(EndTransaction request) {
        String topic = request.topic();
        return topic == null || topic.isBlank() || request.producerGroup().contains("%")
                ? List.of()
                : List.of(Resource.topic(topic));
    }

    /** Whether the half message at a commit log offset has no applied decision. */
    public boolean isOpen(long physicalOffset) {
        return transactions.isOpen(physicalOffset);
    }

    /** Whether the half message at a commit log offset still waits for its decision. */
    public boolean isUndecided(long physicalOffset) {
        return transactions.isUndecided(physicalOffset);
    }

    /** The age of a topic's oldest open transaction; zero if it has none. */
    public Duration oldestAge(String topic) {
        return transactions.oldestAge(topic);
    }

    /** Whether a half message is known to be rolled back. May read from the disk. */
    public boolean isRolledBack(MessageRecord half) {
        return transactions.isRolledBack(half);
    }

    private void ended(String topic, Decision decision, long ageMillis) {
        Objects.requireNonNull(decisions.get(decision)).accept(topic, 1);
        durations.accept(topic, (double) ageMillis);
    }

    /** The delay of a transactional message starts at its commit. */
    private Message delayed(Message committed) {
        return levels.isDelayed(committed.properties()) ? levels.enter(committed) : timers.parkIfTimed(committed);
    }

    private void storeOffset(String topic, long offset) {
        if (offset > offsets.find(TransactionFormat.GROUP, topic, 0).orElse(0)) {
            TopicConfig unusedTopic = topics.createForRetry(topic, 1);
            Commit unused = offsets.commit(TransactionFormat.GROUP, topic, 0, offset);
        }
    }
}
