package io.pharos.protocol.internal.replication;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * One mastership in a commit log.
 *
 * @param incarnation of its master; tells equal epoch numbers of unrelated logs apart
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
}
