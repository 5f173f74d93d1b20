package io.pharos.client.producer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.internal.Futures;
import io.pharos.client.message.SendReceipt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stored message that consumers receive only after a commit. If neither method succeeds, the broker asks the group's
 * {@link TransactionChecker}. Thread-safe.
 */
public final class Transaction implements AutoCloseable {
    private final SendReceipt receipt;
    private final Runnable onEnd;
    private final Function<Boolean, CompletableFuture<?>> end;
    private final AtomicReference<@Nullable Boolean> decision = new AtomicReference<>();

    Transaction(SendReceipt receipt, Runnable onEnd, Function<Boolean, CompletableFuture<?>> end) {
        this.receipt = receipt;
        this.onEnd = onEnd;
        this.end = end;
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
     * Makes the message visible, and waits for the broker.
     *
     * @throws BrokerException with code 604 if a check or an operator has rolled it back; send the message again
     * @throws PharosException if the broker does not confirm it; a check then ends it, if it is still open
     * @throws IllegalStateException if this object has ended it before
     */
    public void commit() {
        end(true);
    }

    /** Drops the message. Fails like {@link #commit}. */
    public void rollback() {
        end(false);
    }

    /** Leaves the outcome to the checker, unless the transaction has ended. It sends nothing, and never fails. */
    @Override
    public void close() {
        onEnd.run();
    }

    private void end(boolean commit) {
        // Apache RocketMQ delivers the message once for each commit.
        Boolean first = decision.compareAndExchange(null, commit);
        if (first != null) {
            throw new IllegalStateException(
                    "transaction " + id() + " was already " + (first ? "committed" : "rolled back"));
        }
        onEnd.run();
        Object unused = Futures.join(end.apply(commit));
    }
}
