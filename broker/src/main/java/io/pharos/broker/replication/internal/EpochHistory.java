package io.pharos.broker.replication.internal;

import io.pharos.protocol.internal.replication.Epoch;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The epochs of a replica's log. Entries from the log's end on describe what it is about to receive. Thread-safe. */
public final class EpochHistory {
    private final Storage storage;
    private volatile List<Epoch> epochs;

    /** Makes a list durable. */
    @FunctionalInterface
    public interface Storage {
        void write(List<Epoch> epochs) throws IOException;
    }

    public EpochHistory(List<Epoch> epochs, Storage storage) {
        this.epochs = epochs;
        this.storage = storage;
    }

    public List<Epoch> all() {
        return epochs;
    }

    private List<Epoch> before(long end) {
        return epochs.stream().filter(epoch -> epoch.start() < end).toList();
    }

    /** The epoch of the last record of a log; 0 for none. */
    public long lastEpoch(long end) {
        List<Epoch> held = before(end);
        return held.isEmpty() ? 0 : held.get(held.size() - 1).number();
    }

    /** Durably starts an epoch at the log's end. */
    public void begin(Epoch epoch) throws IOException {
        adopt(Stream.concat(before(epoch.start()).stream(), Stream.of(epoch)).toList());
    }

    /** Durably takes the master's list. The log must have been truncated to the common point. */
    void adopt(List<Epoch> next) throws IOException {
        if (!next.equals(epochs)) {
            storage.write(next);
            epochs = next;
        }
    }

    /**
     * Where a log and its master's stop being equal.
     *
     * @throws LogMismatchException if they share no epoch: no truncation is known to be safe then
     */
    long commonPoint(long end, List<Epoch> masters, long masterEnd) throws LogMismatchException {
        List<Epoch> own = before(end);
        for (int i = own.size() - 1; i >= 0; i--) {
            int same = masters.indexOf(own.get(i));
            if (same >= 0) {
                return Math.min(endOf(own, i, end), endOf(masters, same, masterEnd));
            }
        }
        // A log from before the first election is compared byte by byte.
        if (own.isEmpty() && end <= masters.get(0).start()) {
            return end;
        }
        throw LogMismatchException.diverged("they have no epoch in common");
    }

    private static long endOf(List<Epoch> epochs, int index, long logEnd) {
        return index + 1 < epochs.size() ? epochs.get(index + 1).start() : logEnd;
    }
}
