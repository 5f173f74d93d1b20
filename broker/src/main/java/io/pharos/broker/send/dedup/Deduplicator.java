package io.pharos.broker.send.dedup;

import io.pharos.base.Clock;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.FindEarlierSends;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import io.pharos.store.batch.SentBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on a master which messages are duplicates. A new id costs a claim and a lookup in the index, on the caller's
 * thread. A candidate is read from the log and compared, on a pool. The index has only confirmed records, so a repeat of an
 * unconfirmed message waits. Thread-safe.
 */
final class Deduplicator implements MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(Deduplicator.class);

    private static final int CONFIRM_TIMEOUT_SECONDS = 5;
    private static final int MAX_WAITING = 10_000;

    /** With one more message, a response stays below the default limit of a frame. */
    private static final int MAX_FOUND_BYTES = 8 << 20;

    private final DedupState ids;
    private final MessageStore store;
    private final StateLog state;
    private final Context context;
    private final Claims claims;
    private final MemoryAccount memory;
    private final TableLimit limit;
    private final AtomicInteger waiting = new AtomicInteger();

    /** A producer may have seen a failure for a record before this offset, although it is stored. */
    private final AtomicLong uncertainBefore = new AtomicLong();

    private volatile boolean isActive;

    /**
     * What else deduplication depends on.
     *
     * @param lookups reads candidates from the log
     * @param isOpenTransaction by the offset of its half message
     * @param isRolledBack of a half message; may read from the disk
     * @param duplicates counts them by topic
     * @param unverified counts by topic the ids whose first record retention has deleted, or whose former group is silent
     */
    record Context(
            LongSupplier maxIds,
            Executor lookups,
            LongPredicate isOpenTransaction,
            Predicate<MessageRecord> isRolledBack,
            ObjLongConsumer<String> duplicates,
            ObjLongConsumer<String> unverified,
            ExtensionPoint<EarlierSends> earlier,
            LogLimiter logLimiter,
            Clock clock) {}

    /** Stores the new messages before it returns, through the state log, and makes the response. */
    @FunctionalInterface
    interface Outcome {
        CompletionStage<Reply> apply(DuplicateCheck verdict);
    }

    /** The messages of one request, with their ids, and what other broker groups have stored with those. */
    private record Send(
            List<Message> messages,
            List<@Nullable DedupId> ids,
            long windowMillis,
            boolean isHalf,
            @Nullable RecoveredSends recovered,
            Map<DedupId, MessageRecord> elsewhere,
            Outcome outcome) {
        String topic() {
            return messages.get(0).topic();
        }
    }

    Deduplicator(DedupState ids, MessageStore store, StateLog state, MemoryBudget budget, Context context) {
        this.ids = ids;
        this.store = store;
        this.state = state;
        this.context = context;
        claims = new Claims(state::appliedOffset);
        memory = budget.open("dedup", MemoryBudget.Kind.TRANSIENT, Claims.BYTES_PER_ID)
                .countBy(claims::size);
        limit = budget.report(new TableLimit(
                new TableLimit.Description(
                        "dedup_ids",
                        "ids in deduplication windows",
                        "wait until some expire, shorten dedup.window, or raise dedupMaxIds"),
                context.maxIds,
                ids::ids,
                "topic",
                ids.index));
    }

    @Override
    public void start() {
        claims.clear();
        uncertainBefore.set(store.logEnd());
        isActive = true;
    }

    @Override
    public void stop() {
        isActive = false;
        claims.clear();
    }

    /** Frees the claims of an idle broker. */
    void releaseApplied() {
        long unused = claims.releaseApplied();
    }

    /** Stores messages of one queue, so that the index gets their ids. */
    CompletableFuture<Appended> append(List<Message> messages, @Nullable SentBatch sent, boolean wait) {
        return state.appendBatchUnapplied(messages, sent, wait);
    }

    /**
     * Separates the new messages of a request from the duplicates.
     *
     * @param messages of one topic
     * @param recovered null for the messages of a producer
     * @throws RequestFailed also in the result
     */
    CompletionStage<Reply> admit(
            List<Message> messages,
            long windowMillis,
            boolean isHalf,
            @Nullable RecoveredSends recovered,
            Outcome outcome) {
        List<@Nullable DedupId> named = new ArrayList<>(messages.size());
        for (Message message : messages) {
            DedupId id = DedupId.of(message.topic(), message.properties());
            if (id != null && Deduplication.isTooLong(id.text())) {
                throw illegal(
                        "its " + id + " has more than " + Deduplication.MAX_ID_BYTES + " bytes; use a shorter one");
            }
            named.add(id);
        }
        String topic = messages.get(0).topic();
        for (EarlierSends earlier : context.earlier.all()) {
            if (recovered == null && earlier.mayExist(topic, windowMillis)) {
                return earlier.find(DedupId.request(topic, named), () -> context.unverified.accept(topic, 1))
                        .thenCompose(records -> attempt(new Send(
                                messages, named, windowMillis, isHalf, null, DedupId.index(records), outcome)));
            }
        }
        return attempt(new Send(messages, named, windowMillis, isHalf, recovered, Map.of(), outcome));
    }

    /** Serves a broker that has got keys of this one. The result has the records that a repeat here would get. */
    CompletableFuture<byte[]> find(FindEarlierSends request, long windowMillis) {
        checkServing();
        Set<DedupId> wanted = request.ids().stream()
                .map(id -> new DedupId(request.topic(), id.idempotencyKey(), id.text()))
                .collect(Collectors.toSet());
        return state.applied()
                .orTimeout(CONFIRM_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApplyAsync(
                        applied -> {
                            Set<Long> candidates = new TreeSet<>();
                            wanted.forEach(id -> ids.index.find(ids.index.hash(id), candidates::add));
                            ByteArrayOutputStream body = new ByteArrayOutputStream();
                            findStored(request.topic(), windowMillis, wanted, candidates)
                                    .forEach((id, record) -> {
                                        if (body.size() >= MAX_FOUND_BYTES) {
                                            context.unverified.accept(request.topic(), 1);
                                        } else if (!isFreed(id, record)) {
                                            byte[] bytes = new byte[record.size()];
                                            record.bytes().get(0, bytes);
                                            body.writeBytes(bytes);
                                        }
                                    });
                            return body.toByteArray();
                        },
                        context.lookups);
    }

    private long[] hashesOf(Send send) {
        long[] hashes = new long[send.ids.size()];
        int count = 0;
        for (DedupId id : send.ids) {
            if (id != null) {
                hashes[count++] = ids.index.hash(id);
            }
        }
        return count == hashes.length ? hashes : Arrays.copyOf(hashes, count);
    }

    private CompletionStage<Reply> attempt(Send send) {
        checkServing();
        long[] hashes = hashesOf(send);
        memory.require(hashes.length, ResponseCode.SERVICE_NOT_AVAILABLE, "the message was not stored");
        Claims.Claim claim = new Claims.Claim(hashes);
        Claims.Claim other = claims.tryClaim(claim);
        if (other != null) {
            return retryAfter(other, send);
        }
        Set<Long> candidates = new TreeSet<>();
        LongConsumer collect = candidates::add;
        for (long hash : hashes) {
            ids.index.find(hash, collect);
        }
        if (candidates.isEmpty()) {
            return finish(send, claim, candidates);
        }
        try {
            return CompletableFuture.supplyAsync(() -> finish(send, claim, candidates), context.lookups)
                    .thenCompose(Function.identity());
        } catch (RejectedExecutionException busy) {
            claims.settle(claim, 0);
            throw unavailable("too many duplicates wait for their check; send it again");
        }
    }

    private void checkServing() {
        store.fenced().ifPresent(refused -> {
            throw StoreResponses.of(refused);
        });
        if (!isActive) {
            throw unavailable("the group is changing its master; send it again");
        }
    }

    private CompletionStage<Reply> retryAfter(Claims.Claim other, Send send) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            throw unavailable("too many duplicates wait for their first message; send it again");
        }
        return other.settled
                .thenCompose(settled -> state.applied())
                .orTimeout(CONFIRM_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                // Leaves the state thread, which must not append.
                .thenApplyAsync(applied -> send, context.lookups)
                .handle((next, failure) -> {
                    waiting.decrementAndGet();
                    if (next == null) {
                        throw unavailable("an earlier send of its id is not confirmed yet; send it again");
                    }
                    return attempt(next);
                })
                .thenCompose(Function.identity());
    }

    private CompletionStage<Reply> finish(Send send, Claims.Claim claim, Set<Long> candidates) {
        boolean mayHaveAppended = false;
        try {
            if (!ids.isComplete()) {
                throw unavailable("the deduplication index is being rebuilt; send it again, or check the broker's log");
            }
            DuplicateCheck verdict = decide(send, claim, candidates);
            if (!verdict.fresh().isEmpty()) {
                limit.require(send.topic(), verdict.fresh().size(), ResponseCode.SERVICE_NOT_AVAILABLE);
                state.requireLevel(ids);
                mayHaveAppended = true;
            }
            if (!claims.holds(claim)) {
                throw unavailable("the group has changed its master; send it again");
            }
            if (verdict.fresh().size() < verdict.size()) {
                context.duplicates.accept(
                        send.topic(), (long) verdict.size() - verdict.fresh().size());
            }
            return send.outcome.apply(verdict).whenComplete((reply, failure) -> {
                if (reply == null || reply.code() != ResponseCode.SUCCESS) {
                    uncertainBefore.accumulateAndGet(store.logEnd(), Math::max);
                }
            });
        } catch (StoreRefused refused) {
            throw StoreResponses.of(refused);
        } catch (UncheckedIOException unreadable) {
            throw unavailable("the first message of its id cannot be read; send it again, or check the broker's disk");
        } finally {
            claims.settle(claim, mayHaveAppended ? store.logEnd() : 0);
        }
    }

    private DuplicateCheck decide(Send send, Claims.Claim claim, Set<Long> candidates) {
        int size = send.messages.size();
        Map<DedupId, Integer> first = !claim.hasEqualHashes && candidates.isEmpty() ? null : firstPositions(send);
        Map<DedupId, MessageRecord> stored =
                first == null ? Map.of() : findStored(send.topic(), send.windowMillis, first.keySet(), candidates);
        DuplicateCheck verdict = new DuplicateCheck(size);
        for (int i = 0; i < size; i++) {
            Message message = send.messages.get(i);
            DedupId id = send.ids.get(i);
            int earlier = id == null || first == null ? i : first.getOrDefault(id, i);
            MessageRecord record = id == null || stored.isEmpty() ? null : stored.get(id);
            MessageRecord foreign = id == null || send.elsewhere.isEmpty() ? null : send.elsewhere.get(id);
            if (id != null && record != null && send.recovered == null && isFreeAgain(id, message, record)) {
                record = null;
            }
            if (id != null && record != null && Repeats.isRepeat(id, message, record.toMessage())) {
                if (send.recovered == null) {
                    verdict.addRepeat(i, originalOf(id, message, send.isHalf, record));
                } else if (send.recovered.isDuplicate(message, send.isHalf, record)) {
                    verdict.addRepeat(i, Original.of(record, store.resultOf(record)));
                } else {
                    verdict.addFresh(i, message);
                }
            } else if (id != null
                    && record == null
                    && foreign != null
                    && Repeats.isRepeat(id, message, foreign.toMessage())) {
                verdict.addRepeat(i, foreignOriginal(id, send.isHalf, foreign));
            } else if (id != null && earlier < i && Repeats.isRepeat(id, message, send.messages.get(earlier))) {
                verdict.addSame(i, earlier);
            } else {
                // The index has only the first message of an id, so that a reused id costs one comparison.
                boolean isFirst = id != null && record == null && earlier == i;
                verdict.addFresh(i, isFirst ? marked(message, send.windowMillis) : message);
            }
        }
        return verdict;
    }

    /**
     * A rollback frees an idempotency key for a new message, but not for a repeat of the half message itself. So does a purge
     * or expiry, because the first receipt would then acknowledge a message that no consumer can get.
     */
    private boolean isFreeAgain(DedupId id, Message message, MessageRecord first) {
        return !(isHalf(first) && haveOneUniqueKey(message, first)) && isFreed(id, first);
    }

    private boolean isFreed(DedupId id, MessageRecord first) {
        return id.isIdempotencyKey()
                && (isHalf(first)
                        ? context.isRolledBack.test(first)
                        : first.topic().equals(id.topic()) && hasExpired(first));
    }

    /** The producer would send the decision of a transaction here, where its half message is not. */
    private static Original foreignOriginal(DedupId id, boolean isHalf, MessageRecord first) {
        if (isHalf || isHalf(first)) {
            throw illegal("its " + id
                    + " is in use at another broker group, and a transaction cannot share its id; use another one");
        }
        return Original.of(first, null);
    }

    private boolean hasExpired(MessageRecord record) {
        try {
            return record.queueOffset() < store.minOffset(record.topic(), record.queueId());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static boolean isHalf(MessageRecord record) {
        return record.topic().equals(TransactionFormat.HALF_TOPIC);
    }

    private static boolean haveOneUniqueKey(Message message, MessageRecord first) {
        return Objects.equals(
                MessageProperties.get(message.properties(), MessageProperties.UNIQUE_KEY),
                MessageProperties.get(first.properties(), MessageProperties.UNIQUE_KEY));
    }

    private static Map<DedupId, Integer> firstPositions(Send send) {
        Map<DedupId, Integer> first = new HashMap<>(2 * send.ids.size());
        for (int i = 0; i < send.ids.size(); i++) {
            DedupId id = send.ids.get(i);
            if (id != null) {
                first.putIfAbsent(id, i);
            }
        }
        return first;
    }

    private Map<DedupId, MessageRecord> findStored(
            String topic, long windowMillis, Set<DedupId> wanted, Set<Long> candidates) {
        Map<DedupId, MessageRecord> stored = new HashMap<>();
        for (long offset : candidates) {
            MessageRecord record = offset < store.begun(topic) ? null : read(offset, topic);
            if (record == null) {
                continue;
            }
            // Without the mark, the window is negative.
            long window = Math.min(windowMillis, Origin.DEDUP.source(record.preparedOffset()));
            DedupId id = DedupId.ofStored(record.topic(), record.properties());
            if (id != null
                    && wanted.contains(id)
                    && window > 0
                    && context.clock.wallMillis() < record.storeMillis() + window) {
                // A later message has taken over the id after a rollback or a purge, or while the window was shorter.
                stored.put(id, record);
            }
        }
        return stored;
    }

    private @Nullable MessageRecord read(long offset, String topic) {
        MessageRecord record = store.recordAt(offset).orElse(null);
        if (record == null && offset < store.logStart()) {
            context.unverified.accept(topic, 1);
            if (context.logLimiter.allows()) {
                LOG.warn("possible duplicate accepted, retention has deleted the first message topic=[{}]", topic);
            }
        }
        return record;
    }

    /** Refuses a repeat that the first receipt would acknowledge falsely. */
    private Original originalOf(DedupId id, Message message, boolean isHalf, MessageRecord first) {
        Original original = Original.of(first, store.resultOf(first));
        checkTransaction(id, message, isHalf, first);
        if (!id.isIdempotencyKey()
                && first.physicalOffset() >= uncertainBefore.get()
                && Repeats.isSentElsewhere(message, first.toMessage(), original.queueId())) {
            throw illegal("its " + id + " is already stored in queue " + original.queueId()
                    + "; create a new message object for each queue");
        }
        return original;
    }

    private void checkTransaction(DedupId id, Message message, boolean isHalf, MessageRecord first) {
        boolean wasHalf = isHalf(first);
        if (!isHalf && !wasHalf) {
            return;
        }
        // Two transactions must not share a half message: the rollback of one would drop the message of the other.
        if (isHalf != wasHalf || !haveOneUniqueKey(message, first)) {
            throw illegal("its " + id + " is in use, and a transaction cannot share its id; use another one, or"
                    + " wait until the first message has been rolled back");
        }
        if (!context.isOpenTransaction.test(first.physicalOffset())) {
            throw illegal("the transaction with its " + id + " has ended; create a new message for a new transaction");
        }
    }

    private static Message marked(Message message, long windowMillis) {
        return new Message(
                message.topic(),
                message.queueId(),
                message.flag(),
                message.sysFlag(),
                message.bornMillis(),
                message.bornHost(),
                message.reconsumeTimes(),
                Origin.DEDUP.mark(windowMillis),
                message.properties(),
                message.body());
    }

    private static RequestFailed illegal(String reason) {
        return new RequestFailed(ResponseCode.MESSAGE_ILLEGAL, "the message is illegal: " + reason);
    }

    private static RequestFailed unavailable(String reason) {
        return new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "the message was not accepted: " + reason);
    }
}
