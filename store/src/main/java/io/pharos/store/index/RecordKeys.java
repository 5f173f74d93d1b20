package io.pharos.store.index;

import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Computes the hashes under which a message is indexed: of its unique key, of each key and of its tag. It reads the
 * record's bytes directly, because every message passes through here. Not thread-safe; reused for each record.
 *
 * <p>A hash is the absolute hash code of {@code topic#key} or {@code topic#T#tag}. Source: {@code IndexService} and
 * {@code IndexFile} of Apache RocketMQ 5.5.0; 4.x indexes no tags.
 */
public final class RecordKeys {
    /**
     * The ids that clients generate end in a counter. A batch record is indexed by its members' ids without these
     * characters, so that most of them share an entry.
     */
    public static final int COUNTER_CHARS = 4;

    /** A shorter id is indexed whole. */
    public static final int MIN_COUNTED_ID = 16;

    private static final byte[] UNIQUE = name(MessageProperties.UNIQUE_KEY);
    private static final byte[] KEYS = name(MessageProperties.KEYS);
    private static final byte[] TAGS = name(MessageProperties.TAGS);
    private static final String TAG_MARK = "T#";
    private static final int FACTOR = 31;

    private final byte[] topic = new byte[Short.MAX_VALUE];
    private final byte[] properties = new byte[MessageProperties.MAX_BYTES];
    private int[] hashes = new int[8];
    private int count;

    private static byte[] name(String property) {
        return (property + MessageProperties.BETWEEN).getBytes(StandardCharsets.US_ASCII);
    }

    /** The hash of a key. */
    public static int ofKey(String topic, String key) {
        return unsigned((topic + '#' + key).hashCode());
    }

    /** The hash of a tag. */
    public static int ofTag(String topic, String tag) {
        return ofKey(topic, TAG_MARK + tag);
    }

    /** Reads the hashes of a record, replacing the previous ones. */
    public void read(MessageRecord record) {
        count = 0;
        if ((record.sysFlag() & SysFlag.TRANSACTION) == SysFlag.ROLLBACK) {
            return;
        }
        int prefix = hash(0, topic, 0, record.copyTopic(topic)) * FACTOR + '#';
        if (InnerBatch.isBatch(record.sysFlag())) {
            readMembers(record, prefix);
        } else {
            read(record.copyProperties(properties), prefix, false);
        }
    }

    private void readMembers(MessageRecord record, int prefix) {
        try {
            BatchMembers members = BatchMembers.of(record);
            for (int i = 0; i < members.count(); i++) {
                read(members.copySentProperties(i, properties), prefix, true);
            }
        } catch (IOException _) {
            // No search could return its messages. The first read of the queue reports the record.
        }
        int[] once = distinct(hashes, count);
        count = once.length;
        System.arraycopy(once, 0, hashes, 0, count);
    }

    /** The first hashes of an array, each once. */
    public static int[] distinct(int[] hashes, int count) {
        int[] sorted = Arrays.copyOf(hashes, count);
        Arrays.sort(sorted);
        int kept = 0;
        for (int hash : sorted) {
            if (kept == 0 || sorted[kept - 1] != hash) {
                sorted[kept++] = hash;
            }
        }
        return Arrays.copyOf(sorted, kept);
    }

    /** The part of a unique key by which a batch record is indexed. */
    public static String indexedPartOf(String id) {
        return id.length() >= MIN_COUNTED_ID && id.chars().allMatch(c -> c < 0x80)
                ? id.substring(0, id.length() - COUNTER_CHARS)
                : id;
    }

    /** As {@link #indexedPartOf(String)}, for the start and end of a value. */
    private long indexedPartOf(long id) {
        int from = (int) (id >>> Integer.SIZE);
        for (int at = from; at < (int) id; at++) {
            if (properties[at] < 0) {
                return id;
            }
        }
        return (int) id - from >= MIN_COUNTED_ID ? id - COUNTER_CHARS : id;
    }

    private void read(int length, int prefix, boolean isMember) {
        long unique = 0;
        long keys = 0;
        long tags = 0;
        int at = 0;
        while (at < length) {
            int end = indexOf(MessageProperties.END, at, length);
            // As in a map, the last of equal names counts.
            unique = valueOr(unique, UNIQUE, at, end);
            keys = valueOr(keys, KEYS, at, end);
            tags = valueOr(tags, TAGS, at, end);
            at = end + 1;
        }
        addWhole(prefix, isMember ? indexedPartOf(unique) : unique);
        addEach(prefix, keys);
        addWhole(hash(prefix, TAG_MARK), tags);
    }

    public int count() {
        return count;
    }

    public int hash(int i) {
        return hashes[i];
    }

    private int indexOf(char sought, int from, int length) {
        int at = from;
        while (at < length && properties[at] != sought) {
            at++;
        }
        return at;
    }

    /**
     * Returns the start and end of a property's value in one number, or {@code otherwise} if it has another name or is
     * empty.
     */
    private long valueOr(long otherwise, byte[] name, int at, int end) {
        int value = at + name.length;
        boolean found =
                value < end && properties[at] == name[0] && Arrays.equals(properties, at, value, name, 0, name.length);
        return found ? (long) value << Integer.SIZE | end : otherwise;
    }

    private void addWhole(int prefix, long value) {
        if (value != 0) {
            add(hash(prefix, properties, (int) (value >>> Integer.SIZE), (int) value));
        }
    }

    private void addEach(int prefix, long value) {
        int at = (int) (value >>> Integer.SIZE);
        int end = (int) value;
        while (at < end) {
            int blank = indexOf(' ', at, end);
            if (blank > at) {
                add(hash(prefix, properties, at, blank));
            }
            at = blank + 1;
        }
    }

    private void add(int hash) {
        if (count == hashes.length) {
            hashes = Arrays.copyOf(hashes, count * 2);
        }
        hashes[count++] = unsigned(hash);
    }

    private static int unsigned(int hash) {
        return hash == Integer.MIN_VALUE ? 0 : Math.abs(hash);
    }

    /** Continues a string hash with the text that the given UTF-8 bytes encode. */
    private static int hash(int before, byte[] bytes, int from, int to) {
        int hash = before;
        for (int i = from; i < to; i++) {
            if (bytes[i] < 0) {
                return hash(hash, new String(bytes, i, to - i, StandardCharsets.UTF_8));
            }
            hash = hash * FACTOR + bytes[i];
        }
        return hash;
    }

    private static int hash(int before, String text) {
        int hash = before;
        for (int i = 0; i < text.length(); i++) {
            hash = hash * FACTOR + text.charAt(i);
        }
        return hash;
    }
}
