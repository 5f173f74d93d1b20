package io.pharos.protocol.internal.replication;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One mastership in a commit log.
 *
 * @param incarnation of its master; distinguishes equal epoch numbers of unrelated logs
 * @param start offset of its first record
 */
public record Epoch(long number, long incarnation, long start) {
    public void write(DataOutput out) throws IOException {
        out.writeLong(number);
        out.writeLong(incarnation);
        out.writeLong(start);
    }

    public static Epoch read(DataInput in) throws IOException {
        return new Epoch(in.readLong(), in.readLong(), in.readLong());
    }

    /** As {@code NUMBER:INCARNATION:START}, separated by commas. */
    public static String format(List<Epoch> epochs) {
        return epochs.stream()
                .map(epoch -> epoch.number + ":" + epoch.incarnation + ":" + epoch.start)
                .collect(Collectors.joining(","));
    }

    /** Reads {@link #format}, and leaves out what is malformed. */
    public static List<Epoch> parse(String text) {
        return Stream.of(text.split(",", -1))
                .filter(entry -> entry.matches("\\d{1,18}:\\d{1,18}:\\d{1,18}"))
                .map(entry -> entry.split(":", -1))
                .map(parts -> new Epoch(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2])))
                .toList();
    }

    /** Where two logs stop being equal, given their epochs and ends. Negative if they share no epoch. */
    public static long commonPoint(List<Epoch> one, long oneEnd, List<Epoch> other, long otherEnd) {
        for (int i = one.size() - 1; i >= 0; i--) {
            int same = other.indexOf(one.get(i));
            if (same >= 0) {
                return Math.min(endOf(one, i, oneEnd), endOf(other, same, otherEnd));
            }
        }
        return -1;
    }

    private static long endOf(List<Epoch> epochs, int index, long logEnd) {
        return index + 1 < epochs.size() ? epochs.get(index + 1).start : logEnd;
    }
}
