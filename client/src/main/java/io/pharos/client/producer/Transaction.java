package io.pharos.client.producer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stored message that consumers receive only after a commit. If neither method succeeds, the broker asks the group's
 * {@link TransactionChecker}. Thread-safe.
 *
 * <p>Messages with the same ordering key arrive in the order of their commits. While the outcome of one is not confirmed,
 * the producer keeps trying, and the key's later commits and sends wait.
 */
public final class Transaction implements AutoCloseable {
    private final SendReceipt receipt;
    private final Supplier<ReceivedMessage> half;
    private final TransactionDecisions.Pending pending;
    private final AtomicReference<@Nullable Boolean> decision = new AtomicReference<>();
    private final AtomicBoolean resolving = new AtomicBoolean();

    Transaction(SendReceipt receipt, Supplier<ReceivedMessage> half, TransactionDecisions.Pending pending) {
        this.receipt = receipt;
        this.half = half;
        this.pending = pending;
    }

    /** The message id, which the checker and consumers see too. */
    public String id() {
        return receipt.messageId();
    }

    /** The broker's receipt for the half message. */
    public SendReceipt receipt() {
        return receipt;
    }

    /**
     * Fixes the message's position among those of its ordering key, which {@link #commit} does otherwise. If several threads
     * use one key, call it just before the local commit, while the local transaction still holds its locks.
     */
    public void reserveOrder() {
        CommitOrder.Turn unused = pending.takeTurn();
    }

    /**
     * Makes the message visible, and waits for the broker.
     *
     * @throws BrokerException with code 604 if a check or an operator has rolled it back; send the message again
     * @throws PharosException if the broker does not confirm it; a check then ends it, if it is still open
     * @throws IllegalStateException if this object has ended it before
     */
    public void commit() {
        decide(true);
        pending.commit();
    }

    /** Drops the message. Call it only if the local transaction cannot have committed. Fails like {@link #commit}. */
    public void rollback() {
        decide(false);
        pending.rollback();
    }

    /**
     * Has this producer's checker decide, without waiting for the broker's check. Call it if the local commit has thrown.
     * It returns at once and never fails. The producer asks again until the checker knows the outcome, even after the
     * broker has given up. It has no effect on a transaction that has ended.
     */
    public void resolve() {
        if (decision.get() == null && resolving.compareAndSet(false, true)) {
            pending.resolve(half);
        }
    }

    /**
     * Leaves the outcome to the checker, unless the transaction has ended. It does not block, and never fails. For a message
     * with an ordering key, it is {@link #resolve}, because the key waits for the outcome.
     */
    @Override
    public void close() {
        if (pending.isOrdered()) {
            resolve();
        } else if (decision.get() == null && !resolving.get()) {
            pending.finish();
        }
    }

    private void decide(boolean commit) {
        // Apache RocketMQ delivers the message once for each commit.
        Boolean first = decision.compareAndExchange(null, commit);
        if (first != null) {
            throw new IllegalStateException(
                    "transaction " + id() + " was already " + (first ? "committed" : "rolled back"));
        }
    }
}
