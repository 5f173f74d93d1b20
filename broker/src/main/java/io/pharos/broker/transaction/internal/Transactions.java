package io.pharos.broker.transaction.internal;

import io.pharos.base.Clock;
import io.pharos.broker.send.internal.Parking;
import io.pharos.broker.send.internal.StoreAnswers;
import io.pharos.broker.state.internal.StateWriter;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and ends transactions for all front ends. The first decision holds. Thread-safe, and safe to call on an event
 * loop. Refusals are {@link RequestFailed}, thrown or in the result.
 */
public final class Transactions {
    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);
    private static final int PAGE_SIZE = 1_000;

    private final TransactionTable table;
    private final Parking parking;
    private final MessageStore store;
    private final StateWriter state;
    private final Context context;
    private final List<TransactionChecker> checkers = new CopyOnWriteArrayList<>();

    /** Receives the decisions that this broker has made. */
    @FunctionalInterface
    public interface Listener {
        void ended(String topic, Decision decision, long ageMillis);
    }

    /**
     * What else transactions depend on.
     *
     * @param delays turns a committed message into a delayed or timed one, if it asks for that
     * @param lookups reads half messages that are not in the page cache
     */
    public record Context(
            Supplier<TransactionSettings> settings,
            UnaryOperator<Message> delays,
            Executor lookups,
            Listener listener,
            Clock clock) {}

    public Transactions(TransactionTable table, Parking parking, StateWriter state, Context context) {
        this.table = table;
        this.parking = parking;
        this.store = parking.store();
        this.state = state;
        this.context = context;
    }

    /** Adds the producers of a front end to those that receive checks. */
    public void addChecker(TransactionChecker checker) {
        checkers.add(checker);
    }

    TransactionChecker.@Nullable Producer producerFor(Half half) {
        for (TransactionChecker checker : checkers) {
            TransactionChecker.Producer producer = checker.find(half.group(), half.topic());
            if (producer != null) {
                return producer;
            }
        }
        return null;
    }

    TransactionSettings settings() {
        return context.settings.get();
    }

    /** Stores a half message. The group is used if the message names none. */
    public CompletableFuture<Appended> prepare(Message message, String producerGroup, boolean wait) {
        TransactionSettings settings = settings();
        if (!settings.enabled()) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "sending transaction message is forbidden: the broker has rejectTransactionMessage=true");
        }
        if (table.size() >= settings.maxOpen()) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "the broker has its limit of " + settings.maxOpen()
                            + " open transactions; end some (see 'pharos transaction list'), or give it more PHAROS_HEAP");
        }
        return state.append(HalfMessages.half(message, producerGroup), wait);
    }

    /** Ends the transaction that a remoting producer names by its offsets. */
    public CompletionStage<@Nullable Void> end(EndTransaction request) {
        StoreAnswers.checkMaster(store);
        if (request.decision() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        Decision decision = request.decision() == SysFlag.COMMIT ? Decision.COMMIT : Decision.ROLLBACK;
        OpenTransaction open = table.find(request.physicalOffset(), request.messageId());
        if (open == null) {
            return repeated(
                    request.messageId(), decision, ResponseCode.SYSTEM_ERROR, half -> checkOwner(half, request));
        }
        checkOwner(open.half, request);
        if (!open.half.isReappended() && open.half.queueOffset() != request.queueOffset()) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "The transaction state table offset wrong");
        }
        checkImmunity(open.half, request.fromCheck());
        return decide(open, decision);
    }

    /** Ends the transaction that a producer names by its topic and id. Code 22 means that it is not open. */
    public CompletionStage<@Nullable Void> end(String topic, String id, Decision decision, boolean fromCheck) {
        return end(id, decision, half -> {
            if (!half.topic().equals(topic)) {
                throw new RequestFailed(
                        ResponseCode.NO_PERMISSION, "transaction " + Quoted.bounded(id) + " belongs to another topic");
            }
            checkImmunity(half, fromCheck);
        });
    }

    /** Ends a transaction for an operator. Code 22 means that it is not open. */
    public CompletionStage<@Nullable Void> resolve(String id, Decision decision) {
        return end(id, decision, half -> {});
    }

    private CompletionStage<@Nullable Void> end(String id, Decision decision, Consumer<Half> check) {
        StoreAnswers.checkMaster(store);
        OpenTransaction open = table.find(id);
        if (open == null) {
            return repeated(id, decision, ResponseCode.QUERY_NOT_FOUND, check);
        }
        check.accept(open.half);
        return decide(open, decision);
    }

    private static void checkOwner(Half half, EndTransaction request) {
        if (!half.group().equals(request.producerGroup())) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "The producer group wrong: the transaction does not belong to group "
                            + Quoted.bounded(request.producerGroup()));
        }
    }

    private void checkImmunity(Half half, boolean fromCheck) {
        long limit = Math.max(half.immunityMillis(), settings().timeoutMillis());
        if (!fromCheck && half.immunityMillis() >= 0 && context.clock.wallMillis() - half.storeMillis() > limit) {
            throw new RequestFailed(
                    ResponseCode.ILLEGAL_OPERATION,
                    "the immunity time of transaction " + Quoted.bounded(half.id())
                            + " has passed; only the response to a transaction check can end it");
        }
    }

    private CompletionStage<@Nullable Void> repeated(
            String id, Decision decision, int unknownCode, Consumer<Half> check) {
        TransactionTable.Ended ended = table.ended(id);
        if (ended == null) {
            throw new RequestFailed(
                    unknownCode,
                    "Find prepared transaction message failed: transaction " + Quoted.bounded(id)
                            + " has ended, or was not sent to this broker");
        }
        check.accept(ended.half());
        checkSame(id, ended.decision(), decision);
        return CompletableFuture.completedFuture(null);
    }

    private static void checkSame(String id, Decision first, Decision next) {
        if (first != next) {
            throw new RequestFailed(
                    ResponseCode.ILLEGAL_OPERATION,
                    "transaction " + Quoted.bounded(id) + " is already " + first.participle()
                            + "; the first decision holds");
        }
    }

    private CompletionStage<@Nullable Void> decide(OpenTransaction open, Decision decision) {
        return decision == Decision.ROLLBACK || store.isInMemory(open.half.physicalOffset())
                ? decideNow(open, decision)
                : CompletableFuture.supplyAsync(() -> decideNow(open, decision), context.lookups)
                        .thenCompose(Function.identity());
    }

    /** Appends the decision record, unless another request was first. May read from the disk. */
    CompletionStage<@Nullable Void> decideNow(OpenTransaction open, Decision decision) {
        OpenTransaction.Claim mine = new OpenTransaction.Claim(decision, new CompletableFuture<>());
        OpenTransaction.Claim first = open.claim.compareAndExchange(null, mine);
        if (first != null) {
            checkSame(open.half.id(), first.decision(), decision);
            return first.applied();
        }
        try {
            Message record = recordFor(open, decision);
            // If the append fails later, the claim stays, because the record may still be applied.
            CompletableFuture<?> unused = state.append(
                            record == null ? op(List.of(open.half.queueOffset())) : record, true)
                    .whenComplete((appended, failure) -> finish(open.half, mine, record == null, failure));
        } catch (RuntimeException failure) {
            open.claim.set(null);
            mine.applied()
                    .completeExceptionally(
                            failure instanceof StoreRefused refused ? StoreAnswers.of(refused) : failure);
        }
        return mine.applied();
    }

    private void finish(Half half, OpenTransaction.Claim claim, boolean dropped, @Nullable Throwable failure) {
        if (failure != null) {
            claim.applied()
                    .completeExceptionally(new RequestFailed(
                            ResponseCode.SERVICE_NOT_AVAILABLE,
                            "the decision was not confirmed: " + failure.getMessage() + "; repeat it"));
        } else if (dropped && claim.decision() != Decision.ROLLBACK) {
            String reason = "its half message is corrupt or expired, or its topic was deleted";
            LOG.error(
                    "transaction rolled back id=[{}] topic=[{}] reason=[{}]",
                    Quoted.bounded(half.id()),
                    Quoted.bounded(half.topic()),
                    reason);
            claim.applied()
                    .completeExceptionally(
                            new RequestFailed(ResponseCode.SYSTEM_ERROR, "the transaction was rolled back: " + reason));
        } else {
            context.listener.ended(half.topic(), claim.decision(), context.clock.wallMillis() - half.storeMillis());
            claim.applied().complete(null);
        }
    }

    /** Null if an op record ends the transaction. */
    private @Nullable Message recordFor(OpenTransaction open, Decision decision) {
        MessageRecord half = decision == Decision.ROLLBACK ? null : read(open.half);
        if (half == null) {
            return null;
        }
        if (decision == Decision.DISCARD) {
            return HalfMessages.discarded(half, open.checks.count());
        }
        Map<String, String> properties = Parking.properties(half);
        properties.remove(MessageProperties.HALF);
        Message committed = parking.unpark(half, properties, SysFlag.COMMIT, half.physicalOffset());
        return committed == null ? null : context.delays.apply(committed);
    }

    /** Null if the record is corrupt or expired. */
    @Nullable
    MessageRecord read(Half half) {
        return store.recordAt(half.physicalOffset()).orElse(null);
    }

    Message op(Collection<Long> queueOffsets) {
        return HalfMessages.op(queueOffsets, store.settings().storeHost(), context.clock.wallMillis());
    }

    /** Reopens a discarded transaction. Reads from the disk. */
    public CompletionStage<Appended> resume(long physicalOffset) {
        StoreAnswers.checkMaster(store);
        MessageRecord record = store.recordAt(physicalOffset)
                .filter(found -> found.topic().equals(HalfMessages.DISCARD_TOPIC))
                .orElseThrow(() -> new RequestFailed(
                        ResponseCode.SYSTEM_ERROR, "the id names no message of " + HalfMessages.DISCARD_TOPIC));
        Map<String, String> properties = Parking.properties(record);
        Message message = parking.unpark(record, properties, 0, 0);
        if (message == null || table.find(properties.getOrDefault(MessageProperties.UNIQUE_KEY, "")) != null) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "the transaction is already open, or its topic was deleted");
        }
        try {
            return prepare(message, "", true).handle(StoreAnswers::outcome);
        } catch (StoreRefused refused) {
            throw StoreAnswers.of(refused);
        }
    }

    /** One page of open transactions. */
    public List<ListTransactions.Transaction> list(ListTransactions request) {
        Predicate<OpenTransaction> matches =
                open -> (request.topic() == null || open.half.topic().equals(request.topic()))
                        && (request.producerGroup() == null || open.half.group().equals(request.producerGroup()));
        return table.select(matches, request.from(), PAGE_SIZE).stream()
                .map(open -> new ListTransactions.Transaction(
                        open.half.id(),
                        open.half.topic(),
                        open.half.group(),
                        open.half.queueOffset(),
                        open.half.storeMillis(),
                        open.checks.count()))
                .toList();
    }
}
