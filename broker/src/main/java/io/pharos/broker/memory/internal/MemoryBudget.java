package io.pharos.broker.memory.internal;

/** The heap that the broker's tables may fill. */
public final class MemoryBudget {
    private final long heapBytes;

    public MemoryBudget(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /** The budget of this process. */
    public static MemoryBudget ofHeap() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory());
    }

    public long heapBytes() {
        return heapBytes;
    }
}
