package io.pharos.broker.send.transaction;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** An undecided transaction. Only the {@link TransactionTable} changes its checks. */
final class OpenTransaction {
    final Half half;

    /** The decision whose record is being appended. Not stored: it ends with the mastership. */
    final AtomicReference<@Nullable Claim> claim = new AtomicReference<>();

    /** Whether the broker has discarded it, so that it is no longer in the table. */
    final boolean isDiscarded;

    volatile Checks checks;

    /** When this master last sent a check, delivered or not; 0 if never. Not stored. */
    volatile long askedMillis;

    /** The hash of its group, topic and ordering key; 0 if it has no key, or was not due for a check yet. Not stored. */
    int orderingHash;

    /** Whether it stays open after {@code transactionCheckMax} checks. False until it has had that many. Not stored. */
    boolean outlastsMaxChecks;

    /** The number of delivered checks, and the time of the last. */
    record Checks(int count, long lastMillis) {}

    /** The first decision, and the completion of its record. */
    record Claim(Decision decision, CompletableFuture<@Nullable Void> stored) {}

    OpenTransaction(Half half, Checks checks) {
        this(half, checks, false);
    }

    private OpenTransaction(Half half, Checks checks, boolean isDiscarded) {
        this.half = half;
        this.checks = checks;
        this.isDiscarded = isDiscarded;
    }

    static OpenTransaction discarded(Half half) {
        return new OpenTransaction(half, new Checks(0, 0), true);
    }

    long nextCheckMillis(TransactionSettings settings) {
        Checks done = checks;
        if (done.count > 0 && done.count >= settings.maxChecks()) {
            // The producer gets time to respond to the last check, however short the interval is.
            return done.lastMillis + Math.max(settings.intervalMillis(), settings.timeoutMillis());
        }
        if (done.count > 0 || askedMillis > 0) {
            return Math.max(done.lastMillis, askedMillis) + settings.intervalMillis();
        }
        return half.storeMillis() + (half.immunityMillis() < 0 ? settings.timeoutMillis() : half.immunityMillis());
    }
}
