package io.pharos.broker.send.transaction;

import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.schedule.ScheduledWork;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.message.UnlimitedChecks;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.Appended;
import io.pharos.store.StoreRefused;
import io.pharos.store.queue.Cutoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A master's scheduled work on transactions: it asks producers about undecided ones, discards those that stay
 * undecided, and writes the op records and offsets from which Apache RocketMQ can resume.
 */
final class TransactionChecks implements ScheduledWork, MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionChecks.class);
    private static final long MIN_SCAN_MILLIS = 50;
    private static final long MAX_SCAN_MILLIS = 1_000;

    /** With the two limits of a step, this paces checks so that a producer's connection keeps up. */
    private static final long STEP_PAUSE_MILLIS = 50;

    private static final int MAX_STEP_CHECKS = 100;
    private static final int MAX_STEP_BYTES = 1 << 20;

    /** Keeps an op record near Apache RocketMQ's 4,096 characters. */
    private static final int OFFSETS_PER_OP = 400;

    private final TransactionTable table;
    private final Transactions transactions;
    private final TransactionChecker checker;
    private final StateWriter state;
    private final Topics topics;
    private final ObjLongConsumer<String> progress;
    private final LogLimiter logLimiter;
    private final Deque<OpenTransaction> due = new ArrayDeque<>();

    /** A transaction that never gets a decision must not keep the later ones of its key unchecked until they expire. */
    private final CheckOrder order = new CheckOrder(open -> isUndecided(open) && !open.outlastsMaxChecks);

    /** Delivered checks that the log does not count yet. */
    private final Queue<OpenTransaction> delivered = new ConcurrentLinkedQueue<>();

    /** No scan runs until the last checks are counted, or it would send too many. */
    private CompletableFuture<?> counting = CompletableFuture.completedFuture(null);

    private boolean discardRefused;
    private boolean refusalLogged;
    private long scannedMillis;

    /**
     * Creates the work.
     *
     * @param progress stores the offset of {@link TransactionFormat#GROUP} in a topic
     */
    TransactionChecks(
            TransactionTable table,
            Transactions transactions,
            TransactionChecker checker,
            StateWriter state,
            Topics topics,
            ObjLongConsumer<String> progress,
            LogLimiter logLimiter) {
        this.table = table;
        this.transactions = transactions;
        this.checker = checker;
        this.state = state;
        this.topics = topics;
        this.progress = progress;
        this.logLimiter = logLimiter;
    }

    @Override
    public synchronized void start() {
        due.clear();
        delivered.clear();
        table.setMaster(true);
        transactions.releaseAll();
    }

    @Override
    public void stop() {
        table.setMaster(false);
    }

    @Override
    public synchronized long step(long nowMillis) {
        TransactionSettings settings = transactions.settings();
        long period = Math.max(
                MIN_SCAN_MILLIS,
                Math.min(MAX_SCAN_MILLIS, Math.min(settings.timeoutMillis(), settings.intervalMillis())));
        if (!transactions.canStoreDecisions()) {
            // The responses would be refused, and a committed transaction would run out of checks.
            return nowMillis + period;
        }
        transactions.retryPostponed();
        countDelivered();
        if (Math.abs(nowMillis - scannedMillis) >= period) {
            scannedMillis = nowMillis;
            report();
            order.forgetDecided();
            if (due.isEmpty() && counting.isDone()) {
                Cutoff maxAge = transactions.maxAge();
                due.addAll(table.select(
                        open -> open.claim.get() == null
                                && (open.nextCheckMillis(settings) <= nowMillis || isTooOld(open, maxAge)),
                        0,
                        Integer.MAX_VALUE));
            }
        }
        checkSome(settings, nowMillis);
        countDelivered();
        return due.isEmpty() ? scannedMillis + period : nowMillis + STEP_PAUSE_MILLIS;
    }

    /** Writes op records for the transactions that ended without one, and stores the resume offsets. */
    synchronized void report() {
        for (List<Long> ended = table.unreported(0, OFFSETS_PER_OP);
                !ended.isEmpty();
                ended = table.unreported(ended.getLast() + 1, OFFSETS_PER_OP)) {
            CompletableFuture<Appended> unused = state.append(transactions.op(ended), false);
        }
        table.resumeOffsets().forEach(progress::accept);
    }

    private static boolean isTooOld(OpenTransaction open, Cutoff maxAge) {
        return maxAge.covers(open.half.physicalOffset() + 1, open.half.storeMillis());
    }

    private void checkSome(TransactionSettings settings, long nowMillis) {
        discardRefused = false;
        int handled = 0;
        long bytes = 0;
        while (!due.isEmpty() && handled < MAX_STEP_CHECKS && bytes < MAX_STEP_BYTES) {
            OpenTransaction open = due.remove();
            try {
                int size = handle(open, settings, nowMillis);
                handled += Integer.signum(size);
                bytes += size;
            } catch (RuntimeException failure) {
                handled++;
                if (!RemoteWaits.isPending(failure) && logLimiter.allows()) {
                    LOG.warn(
                            "transaction check failed and will be repeated id=[{}] reason=[{}]",
                            Quoted.bounded(open.half.id()),
                            failure.toString());
                }
            }
        }
    }

    private void countDelivered() {
        List<OpenTransaction> asked = new ArrayList<>();
        long lastMillis = 0;
        for (OpenTransaction open = delivered.poll(); open != null; open = delivered.poll()) {
            asked.add(open);
            lastMillis = Math.max(lastMillis, open.askedMillis);
        }
        if (!asked.isEmpty()) {
            counting = state.commit(table, TransactionTable.checked(asked, lastMillis));
        }
    }

    /** Returns the bytes that it has read or written; 0 if it did nothing. */
    private int handle(OpenTransaction open, TransactionSettings settings, long nowMillis) {
        if (!isUndecided(open)) {
            return 0;
        }
        boolean isExhausted = isTooOld(open, transactions.maxAge()) || isOutOfChecks(open, settings);
        if (isExhausted && !mayDiscard()) {
            if (open.nextCheckMillis(settings) > nowMillis) {
                return 0;
            }
            isExhausted = false;
        }
        TransactionChecker.Producer producer = isExhausted ? null : checker.find(open.half.group(), open.half.topic());
        if (!isExhausted && (producer == null || order.mustWait(open))) {
            return 0;
        }
        MessageRecord half = transactions.read(open.half);
        if (producer == null || half == null) {
            discard(open);
            return half == null ? 1 : half.size();
        }
        order.learn(open, half);
        if (!order.mustWait(open)) {
            open.askedMillis = nowMillis;
            CompletionStage<?> unused = producer.check(
                            open.half.id(), HalfMessages.forCheck(half, open.half.topic(), open.checks.count() + 1))
                    .thenRun(() -> delivered.add(open));
        }
        return half.size();
    }

    private boolean isOutOfChecks(OpenTransaction open, TransactionSettings settings) {
        if (open.outlastsMaxChecks || open.checks.count() < settings.maxChecks()) {
            return false;
        }
        MessageRecord half = transactions.read(open.half);
        open.outlastsMaxChecks = half != null
                && Boolean.parseBoolean(MessageProperties.get(half.properties(), UnlimitedChecks.PROPERTY));
        return !open.outlastsMaxChecks;
    }

    private boolean isUndecided(OpenTransaction open) {
        return open.claim.get() == null && table.find(open.half.physicalOffset(), null) != null;
    }

    /** While a replica is too old, exhausted transactions stay open and are checked further. */
    private boolean mayDiscard() {
        if (!discardRefused) {
            try {
                transactions.requireDiscardLevel();
            } catch (StoreRefused refused) {
                discardRefused = true;
                if (!refusalLogged) {
                    LOG.warn(
                            "undecided transactions stay open instead of being discarded reason=[{}]",
                            refused.getMessage());
                }
            }
            refusalLogged = discardRefused;
        }
        return !discardRefused;
    }

    private void discard(OpenTransaction open) {
        TopicConfig unusedTopic = topics.createForRetry(TransactionFormat.DISCARD_TOPIC, 1);
        CompletionStage<?> unused = transactions.decide(open, Decision.DISCARD).thenRun(() -> {
            if (logLimiter.allows()) {
                LOG.warn(
                        "undecided transaction moved to {} id=[{}] topic=[{}] group=[{}] checks=[{}]",
                        TransactionFormat.DISCARD_TOPIC,
                        Quoted.bounded(open.half.id()),
                        Quoted.bounded(open.half.topic()),
                        Quoted.bounded(open.half.group()),
                        open.checks.count());
            }
        });
    }
}
