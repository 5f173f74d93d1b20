package io.pharos.protocol.extension;

import java.nio.ByteBuffer;

/**
 * Identifies a pending timed message on a broker. Keys sort in delivery order.
 *
 * @param dueMillis milliseconds since 1970
 * @param id the message's commit log offset, or a hash if Apache RocketMQ stored it
 */
public record TimerKey(long dueMillis, long id) implements Comparable<TimerKey> {
    /** The encoded size. */
    public static final int BYTES = 2 * Long.BYTES;

    /** Sorts before every timer. */
    public static final TimerKey FIRST = new TimerKey(Long.MIN_VALUE, 0);

    /** Reads a key at the buffer's position. */
    public static TimerKey read(ByteBuffer buffer) {
        return new TimerKey(buffer.getLong(), buffer.getLong());
    }

    /** Writes the key at the buffer's position. */
    public void write(ByteBuffer buffer) {
        buffer.putLong(dueMillis).putLong(id);
    }

    /** The next higher key. */
    public TimerKey next() {
        return new TimerKey(dueMillis, id + 1);
    }

    @Override
    public int compareTo(TimerKey other) {
        return dueMillis != other.dueMillis ? Long.compare(dueMillis, other.dueMillis) : Long.compare(id, other.id);
    }
}
