package io.pharos.protocol.internal.message;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * LZ4 blocks in plain Java. The library aircompressor is no alternative, because it needs {@code sun.misc.Unsafe}.
 *
 * <p>A block is a list of sequences. Each has a token with two lengths of four bits, literal bytes, and the distance of
 * an earlier match to copy. A length of 15 continues in the following bytes. The last sequence has only literals.
 * Source: the LZ4 block format description.
 */
final class JavaLz4Blocks implements Lz4Blocks {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int MIN_MATCH = 4;
    private static final int MAX_DISTANCE = 0xFFFF;
    private static final int LONG_LENGTH = 15;
    private static final int HASH_BITS = 12;

    /** The format ends a block with at least this many literals. */
    private static final int LAST_LITERALS = 5;

    /** The format lets no match start within this many bytes of the end. */
    private static final int MATCH_MARGIN = 12;

    /** The search takes larger steps after each 64 bytes without a match, so that random data is fast too. */
    private static final int SKIP_SHIFT = 6;

    @Override
    public int compress(ByteBuffer source, int at, int length, ByteBuffer target, int targetAt) {
        ByteBuffer heap = onHeap(source, at, length);
        byte[] in = heap.array();
        int start = heap.arrayOffset();
        int end = start + length;
        byte[] out = target.array();
        int written = target.arrayOffset() + targetAt;
        // By the hash of four bytes, where they were last seen, counted from the start.
        int[] seen = new int[1 << HASH_BITS];
        int literals = start;
        int next = start + 1;
        while (next < end - MATCH_MARGIN) {
            int word = (int) INTS.get(in, next);
            int slot = (word * 0x9E3779B1) >>> (Integer.SIZE - HASH_BITS);
            int match = start + seen[slot];
            seen[slot] = next - start;
            if (next - match > MAX_DISTANCE || (int) INTS.get(in, match) != word) {
                next += 1 + ((next - literals) >> SKIP_SHIFT);
                continue;
            }
            while (next > literals && match > start && in[next - 1] == in[match - 1]) {
                next--;
                match--;
            }
            int matched = equalBytes(in, match, next, end - LAST_LITERALS - next);
            written = putLiterals(in, literals, next - literals, matched - MIN_MATCH, out, written);
            out[written++] = (byte) (next - match);
            out[written++] = (byte) ((next - match) >>> Byte.SIZE);
            written = putLongLength(matched - MIN_MATCH, out, written);
            next += matched;
            literals = next;
        }
        return putLiterals(in, literals, end - literals, 0, out, written) - target.arrayOffset() - targetAt;
    }

    private static int equalBytes(byte[] in, int first, int second, int max) {
        int count = 0;
        for (; count <= max - Long.BYTES; count += Long.BYTES) {
            long difference = (long) LONGS.get(in, first + count) ^ (long) LONGS.get(in, second + count);
            if (difference != 0) {
                return count + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
            }
        }
        while (count < max && in[first + count] == in[second + count]) {
            count++;
        }
        return count;
    }

    /** Writes the token too. Returns the next position. */
    private static int putLiterals(byte[] in, int from, int count, int matchLength, byte[] out, int at) {
        out[at] = (byte) (Math.min(count, LONG_LENGTH) << 4 | Math.min(matchLength, LONG_LENGTH));
        int literalsAt = putLongLength(count, out, at + 1);
        System.arraycopy(in, from, out, literalsAt, count);
        return literalsAt + count;
    }

    private static int putLongLength(int length, byte[] out, int at) {
        int next = at;
        for (int rest = length - LONG_LENGTH; rest >= 0; rest -= 0xFF) {
            out[next++] = (byte) Math.min(rest, 0xFF);
        }
        return next;
    }

    @Override
    public int decompress(ByteBuffer source, int at, int length, ByteBuffer target, int targetAt, int maxBytes)
            throws IOException {
        ByteBuffer heap = onHeap(source, at, length);
        byte[] in = heap.array();
        int next = heap.arrayOffset();
        int end = next + length;
        byte[] out = target.array();
        int start = target.arrayOffset() + targetAt;
        int limit = start + maxBytes;
        int written = start;
        while (true) {
            require(next < end);
            int token = in[next++] & 0xFF;
            int literals = length(token >>> 4, in, next, end);
            next += longLengthBytes(literals);
            require(literals <= end - next && literals <= limit - written);
            if (literals <= Long.BYTES && end - next >= Long.BYTES && limit - written >= Long.BYTES) {
                LONGS.set(out, written, (long) LONGS.get(in, next));
            } else {
                System.arraycopy(in, next, out, written, literals);
            }
            next += literals;
            written += literals;
            if (next == end) {
                return written - start;
            }
            require(end - next >= Short.BYTES);
            int distance = (in[next] & 0xFF) | (in[next + 1] & 0xFF) << Byte.SIZE;
            int matched = length(token & LONG_LENGTH, in, next + Short.BYTES, end);
            next += Short.BYTES + longLengthBytes(matched);
            require(distance > 0 && distance <= written - start && matched <= limit - written - MIN_MATCH);
            copyMatch(out, written - distance, written, matched + MIN_MATCH, limit);
            written += matched + MIN_MATCH;
        }
    }

    /** A match may overlap its copy, and then repeats. This may overwrite the bytes after the copy, up to the limit. */
    private static void copyMatch(byte[] out, int from, int to, int length, int limit) {
        if (to - from >= Long.BYTES && length <= limit - to - Long.BYTES) {
            // Most matches are too short for arraycopy to pay off.
            int copied = 0;
            do {
                LONGS.set(out, to + copied, (long) LONGS.get(out, from + copied));
                copied += Long.BYTES;
            } while (copied < length);
            return;
        }
        for (int at = to; at < to + length; ) {
            int count = Math.min(at - from, to + length - at);
            System.arraycopy(out, from, out, at, count);
            at += count;
        }
    }

    /** A block has at most 4 MiB, so the sum cannot overflow. */
    private static int length(int fromToken, byte[] in, int at, int end) throws IOException {
        int length = fromToken;
        int next = at;
        for (boolean continues = fromToken == LONG_LENGTH; continues; next++) {
            require(next < end);
            length += in[next] & 0xFF;
            continues = in[next] == (byte) 0xFF;
        }
        return length;
    }

    private static int longLengthBytes(int length) {
        return length < LONG_LENGTH ? 0 : (length - LONG_LENGTH) / 0xFF + 1;
    }

    private static void require(boolean valid) throws IOException {
        if (!valid) {
            throw new IOException("an LZ4 block is corrupt or too large");
        }
    }

    private static ByteBuffer onHeap(ByteBuffer buffer, int at, int length) {
        return buffer.hasArray()
                ? buffer.slice(at, length)
                : ByteBuffer.allocate(length).put(0, buffer, at, length);
    }
}
