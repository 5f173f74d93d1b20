package io.pharos.store.tier;

import io.pharos.base.internal.RemoteWaits;
import io.pharos.store.object.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Downloads blocks on an executor, once for all readers that want them. A reader waits only briefly, and only if
 * its thread's {@link RemoteWaits.Policy} allows it. The download continues, and the reader's retry finds it.
 */
final class Downloads {
    private static final int ENTRY_BYTES = 200;

    private static final long WAIT_WHILE_SLOW_MILLIS = 50;

    private final ObjectStore objects;
    private final long waitMillis;
    private final Executor threads;
    private final WeightedCache<Place, CompletableFuture<byte[]>> ranges;

    /** The last download that a reader gave up on. */
    private volatile CompletableFuture<?> overdue = CompletableFuture.completedFuture(null);

    /** Identifies a block, or a pack's whole index. */
    record Place(PackName pack, long position, int length) {
        Place(Pack pack, Block block) {
            this(pack.name(), block.position(), block.length());
        }
    }

    Downloads(ObjectStore objects, long cacheBytes, Duration wait, Executor threads) {
        this.threads = threads;
        waitMillis = wait.toMillis();
        this.objects = objects;
        ranges = new WeightedCache<>(cacheBytes);
    }

    /** The unchecked bytes of the first of some adjacent blocks. If it must be downloaded, the others come with it. */
    byte[] get(Pack pack, List<Block> blocks) throws IOException {
        RemoteWaits.Policy policy = RemoteWaits.current();
        CompletableFuture<byte[]> known = ranges.get(new Place(pack, blocks.get(0)));
        boolean hasFailed = known != null && known.isCompletedExceptionally();
        if ((known == null || hasFailed) && !policy.tryRequest()) {
            throw pending(pack);
        }
        CompletableFuture<byte[]> download = start(pack, blocks);
        if (download.isDone()) {
            return await(pack, download);
        }
        if (!policy.tryBegin()) {
            if (known != null && hasFailed) {
                // A reader that never waits learns of a failure at its next attempt.
                return await(pack, known);
            }
            throw pending(pack);
        }
        try {
            return await(pack, download);
        } finally {
            policy.end();
        }
    }

    private IOException pending(Pack pack) {
        return new RemoteWaits.PendingException(objects.url() + " has not returned " + pack.key() + " yet; try again");
    }

    private byte[] await(Pack pack, CompletableFuture<byte[]> download) throws IOException {
        try {
            return download.get(overdue.isDone() ? waitMillis : WAIT_WHILE_SLOW_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failure) {
            throw new IOException("reading " + pack.key() + " failed: " + failure.getCause(), failure.getCause());
        } catch (TimeoutException slow) {
            overdue = overdue.isDone() ? download : overdue;
            throw new IOException(objects.url() + " is slow to return " + pack.key() + "; try again", slow);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading " + pack.key(), stop);
        }
    }

    /** As {@link #get}, without waiting. */
    synchronized CompletableFuture<byte[]> start(Pack pack, List<Block> blocks) {
        CompletableFuture<byte[]> known = ranges.get(new Place(pack, blocks.get(0)));
        if (known != null && !known.isCompletedExceptionally()) {
            return known;
        }
        long from = blocks.get(0).position();
        int length = (int) (blocks.getLast().end() - from);
        CompletableFuture<byte[]> range = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    range.complete(objects.get(pack.key(), from, length));
                } catch (IOException | RuntimeException | OutOfMemoryError failure) {
                    range.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(new IOException("too many downloads are waiting; try again"));
        }
        List<CompletableFuture<byte[]>> parts = blocks.stream()
                .map(block -> range.thenApply(bytes -> block.slice(bytes, from)))
                .toList();
        for (int i = blocks.size() - 1; i >= 0; i--) {
            ranges.put(
                    new Place(pack, blocks.get(i)), parts.get(i), blocks.get(i).length() + ENTRY_BYTES);
        }
        return parts.get(0);
    }

    long cachedBytes() {
        return ranges.weight();
    }

    /** The next reader downloads the block again. */
    void forget(Pack pack, Block block) {
        ranges.remove(new Place(pack, block));
    }
}
