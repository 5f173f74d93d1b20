package io.pharos.broker.replication.stream;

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

    /** The epochs that a log with this end has records of. */
    public List<Epoch> before(long end) {
        return epochs.stream().filter(epoch -> epoch.start() < end).toList();
    }

    /** The epoch of the last record of a log; 0 for none. */
    public long lastEpoch(long end) {
        List<Epoch> held = before(end);
        return held.isEmpty() ? 0 : held.getLast().number();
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
     * Where a log and its master's stop being equal. Negative if they share no epoch: no truncation is known to be safe
     * then.
     */
    long commonPoint(long end, List<Epoch> masters, long masterEnd) {
        List<Epoch> own = before(end);
        // A log from before the first election is compared byte by byte.
        if (own.isEmpty() && end <= masters.get(0).start()) {
            return end;
        }
        return Epoch.commonPoint(own, end, masters, masterEnd);
    }

    /** Whether this history was begun later than another one. An incarnation is the time of a start. */
    boolean beganAfter(List<Epoch> other) {
        return origin() > other.get(0).incarnation();
    }

    /** The incarnation that began the first epoch; 0 for none. */
    public long origin() {
        List<Epoch> all = epochs;
        return all.isEmpty() ? 0 : all.get(0).incarnation();
    }

    /** A log without records has no epoch. */
    public void forget() throws IOException {
        adopt(List.of());
    }
}
