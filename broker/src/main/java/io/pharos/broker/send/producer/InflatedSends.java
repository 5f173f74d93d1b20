package io.pharos.broker.send.producer;

import static io.pharos.broker.core.message.SendChecks.illegal;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.concurrent.atomic.AtomicLong;

/** Limits what the compressed batches of producers become when they are decompressed. Thread-safe. */
public final class InflatedSends {
    private static final int HEAP_DIVISOR = 8;

    /** One batch may exceed the capacity if it is alone. Storing it can take twice its size. */
    private static final int HEAP_DIVISOR_OF_ONE = 4;

    /** A response needs this part of a frame for its header and for the broker's fields of a record. */
    private static final int FRAME_RESERVE_DIVISOR = 128;

    private final long heapBytes;
    private final int frameBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public InflatedSends(long heapBytes, int frameBytes) {
        this.heapBytes = heapBytes;
        this.frameBytes = frameBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /** Counts the bytes of a batch until {@link #release}, or refuses it. */
    public void reserve(int bytes) {
        if (bytes > heapBytes / HEAP_DIVISOR_OF_ONE) {
            throw illegal("the batch has " + bytes + " bytes uncompressed, more than a quarter of the broker's heap;"
                    + " send smaller batches, or raise PHAROS_HEAP");
        }
        long before = usedBytes.getAndAdd(bytes);
        if (before > 0 && before + bytes > heapBytes / HEAP_DIVISOR) {
            release(bytes);
            // Not SYSTEM_BUSY, which 4.9 producers treat as final.
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "[OVERLOAD]system busy: decompressed batches that wait for their responses use " + (before >> 20)
                            + " MiB; try again later, and check the slaves and the disk");
        }
    }

    public void release(int bytes) {
        usedBytes.addAndGet(-bytes);
    }

    /** Refuses a member of a compressed batch that no response could carry. */
    public void checkMember(int bytes) {
        if (bytes > frameBytes - frameBytes / FRAME_RESERVE_DIVISOR) {
            throw illegal("a message of the batch has " + bytes + " bytes uncompressed, which consumers could not"
                    + " receive with frameMaxLength=" + frameBytes + "; send smaller messages");
        }
    }
}
