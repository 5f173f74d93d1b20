package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.broker.client.Clients;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.delay.WaitingRoom;
import io.pharos.broker.offset.Commit;
import io.pharos.broker.schedule.internal.WorkLoop;
import io.pharos.broker.send.internal.Deferral;
import io.pharos.broker.send.internal.Parking;
import io.pharos.broker.takeover.internal.ApacheTimers;
import io.pharos.broker.takeover.internal.ApacheTransactions;
import io.pharos.broker.timer.internal.TimerDelivery;
import io.pharos.broker.timer.internal.TimerHandlers;
import io.pharos.broker.timer.internal.TimerSettings;
import io.pharos.broker.timer.internal.TimerTable;
import io.pharos.broker.timer.internal.Timers;
import io.pharos.broker.transaction.internal.DiscardedTransactions;
import io.pharos.broker.transaction.internal.HalfMessages;
import io.pharos.broker.transaction.internal.TransactionChecker;
import io.pharos.broker.transaction.internal.TransactionChecks;
import io.pharos.broker.transaction.internal.TransactionHandlers;
import io.pharos.broker.transaction.internal.TransactionSettings;
import io.pharos.broker.transaction.internal.TransactionTable;
import io.pharos.broker.transaction.internal.Transactions;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires transactions and timed messages into a broker. */
final class DeferredMessages implements Deferral {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredMessages.class);
    private static final int STOP_TIMEOUT_SECONDS = 10;
    private static final int CATCH_UP_MILLIS = 500;

    /** Includes the copies made for a snapshot: 130,000 open transactions on the default heap. */
    private static final int HEAP_PER_TRANSACTION = 2_048;

    private final BrokerFiles files;
    private final Clock clock;
    private final LogLimiter noise;
    private final DeferredMetrics metrics;
    private final TransactionTable openTransactions;
    private final Transactions transactions;
    private final TransactionChecks checks;
    private final TimerTable pendingTimers;
    private final Timers timers;
    private final TimerDelivery delivery;
    private volatile Settings settings;

    private record Settings(TransactionSettings transactions, TimerSettings timers, WaitingRoom levels) {
        static Settings of(BrokerConfig config) {
            return new Settings(
                    new TransactionSettings(
                            !config.get(BrokerKeys.REJECT_TRANSACTION_MESSAGE),
                            config.get(BrokerKeys.TRANSACTION_TIME_OUT),
                            config.get(BrokerKeys.TRANSACTION_CHECK_INTERVAL),
                            config.whole(BrokerKeys.TRANSACTION_CHECK_MAX),
                            TimeUnit.HOURS.toMillis(config.get(BrokerKeys.FILE_RESERVED_TIME)),
                            (int) (Machine.heapBytes() / HEAP_PER_TRANSACTION)),
                    new TimerSettings(
                            config.get(BrokerKeys.BROKER_NAME),
                            config.get(BrokerKeys.TIMER_WHEEL_ENABLE),
                            config.get(BrokerKeys.TIMER_STOP_DEQUEUE),
                            config.get(BrokerKeys.TIMER_MAX_DELAY_SEC),
                            config.get(BrokerKeys.RECALL_MESSAGE_ENABLE)),
                    new WaitingRoom(StoreSetup.delays(config)));
        }
    }

    /** Registers the state and the scheduled work. Call it before the state log starts. */
    DeferredMessages(BrokerConfig config, BrokerFiles files, Clients clients, BrokerThreads threads) {
        this.files = files;
        clock = threads.clock();
        settings = Settings.of(config);
        noise = new LogLimiter(clock, "transactions and timed messages", Duration.ofSeconds(10), 20);
        metrics = new DeferredMetrics(config, files.topics());
        MessageStore store = files.store();
        Parking parking = new Parking(store, files.topics());
        pendingTimers = new TimerTable(
                store.settings().root().resolve("timers"),
                DeferredMessages::startMerge,
                visitor -> ApacheTimers.replay(store, visitor),
                noise);
        timers = new Timers(pendingTimers, parking, files.state(), () -> settings.timers, threads.lookups(), clock);
        delivery = new TimerDelivery(
                pendingTimers, parking, files.state(), () -> settings.timers, metrics::timerDelivered, noise);
        openTransactions = new TransactionTable(store, visitor -> ApacheTransactions.replay(store, visitor));
        DiscardedTransactions discarded = new DiscardedTransactions(() -> oldestHalf(store));
        transactions = new Transactions(
                openTransactions,
                discarded,
                parking,
                files.state(),
                new Transactions.Context(
                        () -> settings.transactions,
                        this::delayed,
                        threads.lookups(),
                        metrics::transactionEnded,
                        clock));
        TransactionChecker checker =
                TransactionHandlers.checker(config.get(BrokerKeys.BROKER_NAME), clients::nextProducer);
        checks = new TransactionChecks(
                openTransactions, transactions, checker, files.state(), files.topics(), this::storeOffset, noise);
        // Timers come first, so that a drain never misses a commit that starts a timer.
        files.state().register(pendingTimers);
        // A transaction that is being discarded must always be in one of these two.
        files.state().register(discarded);
        files.state().register(openTransactions);
        files.role().register(delivery);
        files.role().register(checks);
        pendingTimers.onAdded(files.scheduler().add("timers", delivery)::wakeAt);
        WorkLoop.Handle unused = files.scheduler().add("transactions", checks);
    }

    private static long oldestHalf(MessageStore store) {
        try {
            return store.minOffset(HalfMessages.TOPIC, 0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Merges are rare, run one at a time, and end soon after the timer table is closed. */
    private static void startMerge(Runnable merge) {
        Thread thread = new Thread(merge, "timer-merge");
        thread.setDaemon(true);
        thread.start();
    }

    /** Applies the keys that can change at run time. */
    void configure(BrokerConfig config) {
        settings = Settings.of(config);
    }

    void enter(RequestTable.Builder table, ServicePermission permission, Executor admin) {
        Executor current = task -> admin.execute(() -> {
            catchUp();
            task.run();
        });
        new TransactionHandlers(transactions, noise).enter(table, current);
        new TimerHandlers(timers, () -> (permission.announced() & Permission.WRITE) != 0).enter(table, current);
    }

    void show(BrokerMetrics shown, BrokerThreads threads) {
        metrics.register(
                shown, threads, openTransactions::countByTopic, pendingTimers::countByTopic, this::latenessMillis);
    }

    /** Lets an operator see the sends that were acknowledged before the request. Waits only briefly. */
    private void catchUp() {
        if (files.role().isMaster()) {
            Boolean unused = files.state()
                    .applied()
                    .handle((done, failure) -> true)
                    .completeOnTimeout(false, CATCH_UP_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private long latenessMillis() {
        return delivery.latenessMillis(clock.wallMillis());
    }

    /** Adds runtime statistics to others. Transactions are read first, because a commit may start a timer. */
    Map<String, String> stats(Map<String, String> others) {
        catchUp();
        Map<String, String> stats = new HashMap<>(others);
        stats.putAll(metrics.rates());
        stats.put("pharosOpenTransactions", Integer.toString(openTransactions.size()));
        stats.put("timerCongestNum", Long.toString(pendingTimers.size()));
        stats.put("timerReadBehind", Long.toString(TimeUnit.MILLISECONDS.toSeconds(latenessMillis())));
        return stats;
    }

    @Override
    public CompletableFuture<Appended> prepare(Message message, String producerGroup, boolean wait) {
        timers.checkNotCancellation(message);
        return transactions.prepare(message, producerGroup, wait);
    }

    @Override
    public long dueMillis(Message message) {
        return timers.dueMillis(message);
    }

    @Override
    public CompletableFuture<Appended> schedule(Message message, long dueMillis, boolean wait) {
        if (Timers.isCancellation(message)) {
            return timers.cancel(message, dueMillis);
        }
        CompletableFuture<Appended> stored = timers.schedule(message, dueMillis, wait);
        metrics.timerScheduled(message.topic(), dueMillis - clock.wallMillis());
        return stored;
    }

    @Override
    public String recallHandle(String topic, String uniqueKey, long dueMillis, Appended appended) {
        return timers.recallHandle(topic, uniqueKey, dueMillis, appended);
    }

    /** The delay of a transactional message starts at its commit. */
    private Message delayed(Message committed) {
        WaitingRoom levels = settings.levels;
        return levels.isDelayed(committed.properties()) ? levels.enter(committed) : timers.parkIfTimed(committed);
    }

    private void storeOffset(String topic, long offset) {
        if (offset > files.offsets().find(HalfMessages.GROUP, topic, 0).orElse(0)) {
            TopicConfig unusedTopic = files.topics().createForRetry(topic, 1);
            Commit unused = files.offsets().commit(HalfMessages.GROUP, topic, 0, offset);
        }
    }

    /**
     * Leaves the store ready for Apache RocketMQ. Call it once requests and scheduled work have ended.
     *
     * @return what only Pharos can deliver, a sentence each
     */
    List<String> prepareStop() {
        if (!files.role().isMaster()) {
            return List.of();
        }
        try {
            files.state().applied().get(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (pendingTimers.size() == 0) {
                ApacheTimers.retire(files.store(), clock.wallMillis());
            }
            checks.report();
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException failure) {
            LOG.warn(
                    "progress not stored for Apache RocketMQ, which may repeat transactions and timers reason=[{}]",
                    failure.toString());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
        long pending = pendingTimers.size();
        return pending == 0
                ? List.of()
                : List.of(pending + " timed messages wait for its next start; Apache RocketMQ cannot deliver them,"
                        + " so run 'pharos drain --handover' before you hand it this store");
    }

    /** Closes the timer files, after the last snapshot. */
    void close() {
        try {
            pendingTimers.close();
        } catch (IOException failure) {
            LOG.warn("timer files not closed reason=[{}]", failure.toString());
        }
    }
}
