package io.pharos.broker.core.memory;

import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A reserved part of the {@link MemoryBudget}, for data in transit. Its owner keeps within the capacity by its own rules.
 * Tables cannot take it, and it takes nothing from them. Thread-safe.
 */
public final class MemoryPool {
    private final Use use;
    private final long capacityBytes;
    private final AtomicLong counted = new AtomicLong();
    private volatile LongSupplier usedBytes = counted::get;

    /** What a pool holds, with its parts of the heap and its largest size. */
    public enum Use {
        TIER_CACHE(8, Long.MAX_VALUE),
        DELAYED_SENDS(4, 64L << 20),
        /** The calls of the gRPC and HTTP APIs. */
        GRPC_CALLS(16, 256L << 20);

        private final int parts;
        private final long maxBytes;

        Use(int parts, long maxBytes) {
            this.parts = parts;
            this.maxBytes = maxBytes;
        }
    }

    MemoryPool(Use use, long bytesPerPart, long minBytes) {
        this.use = use;
        capacityBytes = Math.max(minBytes, Math.min(use.maxBytes, bytesPerPart * use.parts));
    }

    /** Counts bytes for owners that share the pool, instead of {@link #countBy}. Returns the bytes in use. */
    public long add(long bytes) {
        return counted.addAndGet(bytes);
    }

    /** Sets the source of the bytes in use. */
    public void countBy(LongSupplier bytes) {
        usedBytes = bytes;
    }

    public String name() {
        return use.name().toLowerCase(Locale.ROOT);
    }

    public long capacityBytes() {
        return capacityBytes;
    }

    public long usedBytes() {
        return usedBytes.getAsLong();
    }
}
