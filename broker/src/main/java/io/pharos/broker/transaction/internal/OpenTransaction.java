package io.pharos.broker.transaction.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** An undecided transaction. Only the {@link TransactionTable} changes its checks. */
final class OpenTransaction {
    final Half half;

    /** The decision whose record is being appended. Not stored: it ends with the mastership. */
    final AtomicReference<@Nullable Claim> claim = new AtomicReference<>();

    volatile Checks checks;

    /** How often a producer was asked, and when last. */
    record Checks(int count, long lastMillis) {}

    /** The first decision, and the completion of its record. */
    record Claim(Decision decision, CompletableFuture<@Nullable Void> stored) {}

    OpenTransaction(Half half, Checks checks) {
        this.half = half;
        this.checks = checks;
    }

    long nextCheckMillis(TransactionSettings settings) {
        Checks done = checks;
        if (done.count > 0) {
            return done.lastMillis + settings.intervalMillis();
        }
        return half.storeMillis() + (half.immunityMillis() < 0 ? settings.timeoutMillis() : half.immunityMillis());
    }
}
