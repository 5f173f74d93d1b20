package io.pharos.store.tier;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** A Zstandard frame in a pack. Its checksum is stored outside it, so that a valid frame from another place is rejected. */
record Block(long position, int length, int checksum) {
    static Block read(DataInput in) throws IOException {
        return new Block(in.readLong(), in.readInt(), in.readInt());
    }

    static int checksumOf(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(position);
        out.writeInt(length);
        out.writeInt(checksum);
    }

    long end() {
        return position + length;
    }

    boolean matches(byte[] stored) {
        return stored.length == length && checksumOf(stored) == checksum;
    }

    /** This block's bytes out of a range of the pack. */
    byte[] slice(byte[] range, long rangeStart) {
        return Arrays.copyOfRange(range, (int) (position - rangeStart), (int) (end() - rangeStart));
    }

    /** Checks and decompresses the stored bytes. */
    byte[] decode(Pack pack, byte[] stored) throws CorruptPackException {
        if (!matches(stored)) {
            throw new CorruptPackException(pack, position);
        }
        return ZstdFrames.expand(stored);
    }
}
