package io.pharos.broker.core.memory;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The limit of a table that many groups or topics fill. One owner may use the whole capacity. Above it lies a reserve for the
 * owners that hold little, so a full table stops the owner that has filled it. Thread-safe; concurrent requests may exceed a share
 * slightly.
 */
public final class TableLimit {
    private static final int RESERVE_DIVISOR = 16;

    /** An owner may hold this many times what is left of the reserve. So a second large owner also leaves some of it. */
    private static final int SHARE_PER_FREE_ENTRY = 4;

    /** As in the alert PharosLimitNearlyReached. */
    private static final double WARNING_RATIO = 0.8;

    private final Description description;
    private final LongSupplier capacity;
    private final LongSupplier used;
    private final String ownerKind;
    private final Owners owners;

    /**
     * How reports show a limit.
     *
     * @param name labels its metric
     * @param entries what the table holds, in the plural
     */
    public record Description(String name, String entries, String remedy) {}

    /** A limit that is only reported, because its table has no owners. */
    public TableLimit(Description description, LongSupplier capacity, LongSupplier used) {
        this(description, capacity, used, "", new OwnerCounts());
    }

    /** {@code ownerKind} is a word such as "group". */
    public TableLimit(
            Description description, LongSupplier capacity, LongSupplier used, String ownerKind, Owners owners) {
        this.description = description;
        this.capacity = capacity;
        this.used = used;
        this.ownerKind = ownerKind;
        this.owners = owners;
    }

    public String name() {
        return description.name;
    }

    public String remedy() {
        return description.remedy;
    }

    public long usedBy(String owner) {
        return owners.usedBy(owner);
    }

    public boolean hasRoomFor(String owner, long more) {
        long max = capacity.getAsLong();
        long free = max - used.getAsLong();
        return more <= Math.max(0, free) || fitsReserve(free + max / RESERVE_DIVISOR, usedBy(owner), more);
    }

    /** For a table that gives no owner its whole capacity: whether one that holds {@code own} entries is small enough for the reserve. */
    public boolean hasReserveFor(long own, long more) {
        long max = capacity.getAsLong();
        return fitsReserve(Math.min(0, max - used.getAsLong()) + max / RESERVE_DIVISOR, own, more);
    }

    static boolean fitsReserve(long left, long own, long more) {
        return more <= left && own + more <= left * SHARE_PER_FREE_ENTRY;
    }

    /** As {@link #hasRoomFor}, but throws {@link RequestFailed} with the code, the owner and the remedy. */
    public void require(String owner, long more, int code) {
        if (!hasRoomFor(owner, more)) {
            throw new RequestFailed(
                    code,
                    "this broker keeps at most " + capacity.getAsLong() + " " + description.entries + ", and "
                            + holding(owner) + ", so the request exceeds its share; " + remedy());
        }
    }

    /** Such as "group[billing] has 1200 of them". */
    public String holding(String owner) {
        return ownerKind + "[" + Quoted.bounded(owner) + "] has " + Math.min(usedBy(owner), used.getAsLong())
                + " of them";
    }

    /** Above 1 while the reserve is in use. */
    public double usedRatio() {
        return used.getAsLong() / (double) Math.max(1, capacity.getAsLong());
    }

    /** Names the largest owner. Empty unless the table is nearly full. */
    public Optional<String> warning() {
        double ratio = usedRatio();
        if (ratio <= WARNING_RATIO) {
            return Optional.empty();
        }
        return Optional.of(
                "is at " + (int) (ratio * 100) + "% of its limit of " + capacity.getAsLong() + " " + description.entries
                        + owners.names().stream()
                                .max(Comparator.comparingLong(this::usedBy))
                                .map(owner -> ", and " + holding(owner))
                                .orElse(""));
    }
}
