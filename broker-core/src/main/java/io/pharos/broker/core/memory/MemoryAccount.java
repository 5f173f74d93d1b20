package io.pharos.broker.core.memory;

import io.pharos.protocol.frame.RequestFailed;
import java.util.function.LongSupplier;

/** One table's use of the {@link MemoryBudget}, in units such as topics or leases. Thread-safe. */
public final class MemoryAccount {
    private final MemoryBudget budget;
    private final String name;
    private final MemoryBudget.Kind kind;
    private final int bytesPerUnit;
    private volatile LongSupplier units = () -> 0;

    MemoryAccount(MemoryBudget budget, String name, MemoryBudget.Kind kind, int bytesPerUnit) {
        this.budget = budget;
        this.name = name;
        this.kind = kind;
        this.bytesPerUnit = bytesPerUnit;
    }

    /** An account that never refuses, for a table outside a broker. */
    public static MemoryAccount unlimited() {
        return MemoryBudget.unlimited().open("unlimited", MemoryBudget.Kind.STORED, 0);
    }

    /** Sets the source of the table's size. It must be quick, and take no lock. */
    public MemoryAccount countBy(LongSupplier size) {
        units = size;
        return this;
    }

    public String name() {
        return name;
    }

    MemoryBudget.Kind kind() {
        return kind;
    }

    public long usedBytes() {
        return units.getAsLong() * bytesPerUnit;
    }

    /** Must be called before a request makes the table grow, and never for a record that is applied. */
    public boolean hasRoomFor(long more) {
        return more <= 0 || budget.hasRoomFor(this, more * bytesPerUnit);
    }

    /** The same for an owner that holds some units. A small owner may use the budget's reserve. */
    public boolean hasRoomFor(long more, long own) {
        return hasRoomFor(more) || budget.fitsReserve(this, own * bytesPerUnit, more * bytesPerUnit);
    }

    /** Who has asked for a new entry of this table. */
    public String creatorOf(String entry) {
        return budget.creationRequests().creatorOf(name, entry);
    }

    /** See {@link MemoryBudget#report}. */
    public TableLimit report(TableLimit limit) {
        return budget.report(limit);
    }

    /** As {@link #require(long, int, String)}, for an owner that holds some units. */
    public void require(long more, long own, int code, String refused) {
        if (!hasRoomFor(more, own)) {
            require(more, code, refused);
        }
    }

    /**
     * As {@link #hasRoomFor}.
     *
     * @param refused says what did not happen
     * @throws RequestFailed with the code, the use of the budget and the remedy
     */
    public void require(long more, int code, String refused) {
        if (!hasRoomFor(more)) {
            throw new RequestFailed(code, refused + ": " + budget.exhausted());
        }
    }
}
