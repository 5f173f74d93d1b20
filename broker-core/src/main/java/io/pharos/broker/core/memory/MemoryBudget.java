package io.pharos.broker.core.memory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one budget for what requests make a broker keep on its heap. Each table has its own limit too, but those add up to
 * several heaps, so the tables share 36 of the heap's 64 parts. The other 28 are {@link MemoryPool}s; snapshots and
 * registrations use what those leave free. Thread-safe; concurrent requests may exceed the budget slightly.
 */
public final class MemoryBudget {
    private static final int PARTS = 64;
    private static final int TOTAL_PARTS = 36;

    /** Below the total, so that clients can return after a restart. */
    private static final int STORED_PARTS = 28;

    private final long heapBytes;
    private final List<MemoryAccount> accounts = new CopyOnWriteArrayList<>();
    private final List<TableLimit> limits = new CopyOnWriteArrayList<>();
    private final Map<MemoryPool.Use, MemoryPool> pools = new ConcurrentHashMap<>();
    private final CreationRequests creationRequests = new CreationRequests();

    /** How long an account's contents last. */
    public enum Kind {
        /** They are restored at startup. */
        STORED,
        /** They end with a connection or the process. */
        TRANSIENT
    }

    public MemoryBudget(long heapBytes) {
        this.heapBytes = heapBytes;
        reportParts("stored_memory", "bytes for tables that a restart restores", STORED_PARTS, this::stored);
        reportParts("memory", "bytes for all tables", TOTAL_PARTS, accounts::stream);
    }

    private void reportParts(String limit, String entries, int parts, Supplier<Stream<MemoryAccount>> tables) {
        limits.add(new TableLimit(
                new TableLimit.Description(limit, entries, "remove what is unused, or raise PHAROS_HEAP"),
                () -> heapBytes / PARTS * parts,
                () -> tables.get().mapToLong(MemoryAccount::usedBytes).sum(),
                "table",
                Owners.of(
                        () -> tables.get().map(MemoryAccount::name).toList(),
                        name -> tables.get()
                                .filter(account -> account.name().equals(name))
                                .mapToLong(MemoryAccount::usedBytes)
                                .sum())));
    }

    private Stream<MemoryAccount> stored() {
        return accounts.stream().filter(account -> account.kind() == Kind.STORED);
    }

    /** The budget of this process. */
    public static MemoryBudget ofHeap() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory());
    }

    public static MemoryBudget unlimited() {
        return new MemoryBudget(Long.MAX_VALUE);
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** What the tables may use together. */
    public long capacityBytes() {
        return heapBytes / PARTS * TOTAL_PARTS;
    }

    /**
     * Opens an account.
     *
     * @param name labels its metric
     * @param bytesPerUnit that stay on the heap
     */
    public MemoryAccount open(String name, Kind kind, int bytesPerUnit) {
        MemoryAccount account = new MemoryAccount(this, name, kind, bytesPerUnit);
        accounts.add(account);
        return account;
    }

    public List<MemoryAccount> accounts() {
        return List.copyOf(accounts);
    }

    /** Shows a limit in the metrics and to {@code pharos doctor}. */
    public TableLimit report(TableLimit limit) {
        limits.add(limit);
        return limit;
    }

    public CreationRequests creationRequests() {
        return creationRequests;
    }

    public List<TableLimit> limits() {
        return List.copyOf(limits);
    }

    /** The pool for a use, which the first call creates. */
    public MemoryPool reserve(MemoryPool.Use use) {
        return reserve(use, 0);
    }

    /** As {@link #reserve(MemoryPool.Use)}, for an owner that cannot work with less than {@code minBytes}. */
    public MemoryPool reserve(MemoryPool.Use use, long minBytes) {
        return pools.computeIfAbsent(use, same -> new MemoryPool(use, heapBytes / PARTS, minBytes));
    }

    public List<MemoryPool> pools() {
        return List.copyOf(pools.values());
    }

    boolean hasRoomFor(MemoryAccount account, long bytes) {
        // Each account always has one part, so that a full table does not stop the other features.
        if (account.usedBytes() + bytes <= heapBytes / PARTS) {
            return true;
        }
        return bytes <= freeBytes(account);
    }

    /** The tables have one further part as a reserve; see {@link TableLimit}. */
    boolean fitsReserve(MemoryAccount account, long ownBytes, long bytes) {
        return TableLimit.fitsReserve(freeBytes(account) + heapBytes / PARTS, ownBytes, bytes);
    }

    /** What the budget has left for an account, apart from its guaranteed part and the reserve. May be negative. */
    public long freeBytes(MemoryAccount account) {

        long total = 0;
        long stored = 0;
        for (MemoryAccount each : accounts) {
            long used = each.usedBytes();
            total += used;
            stored += each.kind() == Kind.STORED ? used : 0;
        }
        long free = capacityBytes() - total;
        return account.kind() == Kind.STORED ? Math.min(free, heapBytes / PARTS * STORED_PARTS - stored) : free;
    }

    String exhausted() {
        return "the broker's memory budget is used up ("
                + accounts.stream()
                        .map(account -> Map.entry(account.name(), account.usedBytes() >> 20))
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(3)
                        .map(use -> use.getKey() + " " + use.getValue() + " MiB")
                        .collect(Collectors.joining(", "))
                + "); remove what is unused, or raise PHAROS_HEAP";
    }
}
