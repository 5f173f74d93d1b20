package io.pharos.broker.send.dedup;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The ids that a master is storing and that the index lacks so far, by their hashes. A second send of such an id waits.
 * Thread-safe.
 */
final class Claims {
    /** A map entry, its key, and the claim if the request has one message. */
    static final int BYTES_PER_ID = 160;

    private final LongSupplier appliedOffset;
    private final Map<Long, Claim> byHash = new HashMap<>();
    private final Deque<Claim> appended = new ArrayDeque<>();
    private volatile int size;

    /** The ids of one request. */
    static final class Claim {
        private final long[] hashes;

        /** Completes when the request has appended what it had to. */
        final CompletableFuture<@Nullable Void> settled = new CompletableFuture<>();

        /** Whether the request may have one id twice. Known once it holds the claim. */
        boolean hasEqualHashes;

        private long endOffset = Long.MAX_VALUE;
        private boolean isReleased;

        Claim(long[] hashes) {
            this.hashes = hashes;
        }
    }

    Claims(LongSupplier appliedOffset) {
        this.appliedOffset = appliedOffset;
    }

    int size() {
        return size;
    }

    /** Claims all ids and returns null, or claims none and returns the claim to wait for. */
    synchronized @Nullable Claim tryClaim(Claim claim) {
        long applied = releaseApplied();
        for (long hash : claim.hashes) {
            Claim other = byHash.get(hash);
            if (other != null && other.endOffset > applied) {
                return other;
            }
        }
        for (long hash : claim.hashes) {
            claim.hasEqualHashes |= byHash.put(hash, claim) == claim;
        }
        size = byHash.size();
        return null;
    }

    /** False after a change of the broker's role. */
    synchronized boolean holds(Claim claim) {
        return !claim.isReleased;
    }

    /** Keeps a claim until the log is applied up to an offset; 0 releases it. */
    void settle(Claim claim, long endOffset) {
        synchronized (this) {
            claim.endOffset = endOffset;
            if (endOffset == 0) {
                release(claim);
            } else if (!claim.isReleased) {
                appended.add(claim);
            }
        }
        claim.settled.complete(null);
    }

    /** Returns the applied offset. */
    synchronized long releaseApplied() {
        long applied = appliedOffset.getAsLong();
        while (!appended.isEmpty() && appended.getFirst().endOffset <= applied) {
            release(appended.removeFirst());
        }
        return applied;
    }

    private void release(Claim claim) {
        claim.isReleased = true;
        for (long hash : claim.hashes) {
            byHash.remove(hash, claim);
        }
        size = byHash.size();
    }

    synchronized void clear() {
        byHash.values().forEach(claim -> claim.isReleased = true);
        byHash.clear();
        appended.clear();
        size = 0;
    }
}
