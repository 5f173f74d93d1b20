package io.pharos.store.batch;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.store.index.RecordKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the tags code and the key index hashes of each message of a batch, in one pass over the bytes of its properties. The
 * results are those of {@code QueueCode} and {@code RecordKeys}. Not thread-safe.
 */
final class PropertyScanner {
    private static final long UNIQUE_KEY = name(MessageProperties.UNIQUE_KEY).getLong();
    private static final int KEYS = name(MessageProperties.KEYS).getInt();
    private static final int TAGS = name(MessageProperties.TAGS).getInt();

    private static final int FACTOR = 31;

    /** Its product with the factor is 1, modulo 2^32. */
    private static final int INVERSE_FACTOR = 0xBDEF7BDF;

    /** The factors that move a string's hash past 0 to 255 further characters. */
    private static final int[] POWERS = powers();

    private static final long THREES = 0x0303_0303_0303_0303L;
    private static final long TOP_BITS = 0x8080_8080_8080_8080L;
    private static final long EVEN_BYTES = 0x00FF_00FF_00FF_00FFL;
    private static final long EVEN_SHORTS = 0x0000_FFFF_0000_FFFFL;

    private final ByteBuffer bytes;
    private final List<String> specialNames;

    /** A Bloom filter of how the special names start, which rules out most other names. */
    private final long specialStarts;

    private final int keyPrefix;
    private final int tagPrefix;

    private final boolean isPacked;
    private int[] hashes;
    private int count;
    private int tagsCode;

    /** {@link String#hashCode} of the text that {@link #textEnd} passed last. */
    private int textHash;

    private int lastUniqueKey = -1;
    private int lastTag = -1;

    /** The members of a packed batch share their hashes, so most repeats are left out. */
    PropertyScanner(ByteBuffer bytes, String topic, List<String> specialNames, int messages, boolean isPacked) {
        this.isPacked = isPacked;
        this.bytes = bytes;
        this.specialNames = specialNames;
        specialStarts = startBits(specialNames);
        keyPrefix = topic.hashCode() * FACTOR + '#';
        tagPrefix = (keyPrefix * FACTOR + 'T') * FACTOR + '#';
        hashes = new int[isPacked ? 16 : messages];
    }

    private static ByteBuffer name(String property) {
        return ByteBuffer.wrap(property.getBytes(StandardCharsets.US_ASCII));
    }

    private static int[] powers() {
        int[] powers = new int[256];
        powers[0] = 1;
        for (int i = 1; i < powers.length; i++) {
            powers[i] = powers[i - 1] * FACTOR;
        }
        return powers;
    }

    /** Scans the properties of the next message. Returns false unless they are well-formed ASCII, with a unique key and no special name. */
    boolean scan(int from, int to) {
        int uniqueKey = -1;
        int tag = -1;
        int keysAt = 0;
        int keysEnd = 0;
        tagsCode = 0;
        int at = from;
        while (at < to) {
            int between = textEnd(at, to);
            if (between == to || bytes.get(between) != MessageProperties.BETWEEN) {
                return false;
            }
            int end = textEnd(between + 1, to);
            int length = end - between - 1;
            if (length == 0 || (end < to && bytes.get(end) != MessageProperties.END)) {
                return false;
            }
            int shortName = between - at == Integer.BYTES ? bytes.getInt(at) : 0;
            if (between - at == Long.BYTES && bytes.getLong(at) == UNIQUE_KEY) {
                int hash = keyPrefix * power(length) + textHash;
                uniqueKey =
                        unsigned(isPacked && length >= RecordKeys.MIN_COUNTED_ID ? withoutCounter(hash, end) : hash);
            } else if (shortName == TAGS) {
                tagsCode = textHash;
                tag = unsigned(tagPrefix * power(length) + textHash);
            } else if (shortName == KEYS) {
                keysAt = between + 1;
                keysEnd = end;
            } else if (isSpecial(at, between)) {
                return false;
            }
            at = end + 1;
        }
        add(isPacked && uniqueKey == lastUniqueKey ? -1 : uniqueKey);
        addKeys(keysAt, keysEnd);
        add(isPacked && tag == lastTag ? -1 : tag);
        lastUniqueKey = uniqueKey;
        lastTag = tag;
        return uniqueKey >= 0;
    }

    /** Undoes the steps of a hash for the last characters before an index. */
    private int withoutCounter(int hash, int end) {
        int rest = hash;
        for (int i = 1; i <= RecordKeys.COUNTER_CHARS; i++) {
            rest = (rest - bytes.get(end - i)) * INVERSE_FACTOR;
        }
        return rest;
    }

    /** Of the last message. */
    int tagsCode() {
        return tagsCode;
    }

    /** The hashes of all messages so far; the array may be longer than {@link #count}. */
    int[] hashes() {
        return hashes;
    }

    int count() {
        return count;
    }

    /** The index of the first byte that is a separator, NUL or not ASCII; {@code to} if there is none. */
    private int textEnd(int from, int to) {
        int at = from;
        int hash = 0;
        for (; at + Long.BYTES <= to; at += Long.BYTES) {
            long word = bytes.getLong(at);
            // A byte below 3 borrows, which sets its top bit.
            if ((((word - THREES) | word) & TOP_BITS) != 0) {
                break;
            }
            long pairs = (word >>> 8 & EVEN_BYTES) * FACTOR + (word & EVEN_BYTES);
            long quads = (pairs >>> 16 & EVEN_SHORTS) * (FACTOR * FACTOR) + (pairs & EVEN_SHORTS);
            hash = hash * POWERS[8] + (int) (quads >>> 32) * POWERS[4] + (int) quads;
        }
        for (; at < to; at++) {
            byte next = bytes.get(at);
            if (next <= MessageProperties.END) {
                break;
            }
            hash = hash * FACTOR + next;
        }
        textHash = hash;
        return at;
    }

    private static int power(int length) {
        int last = POWERS.length - 1;
        int power = 1;
        int left = length;
        for (; left > last; left -= last) {
            power *= POWERS[last];
        }
        return power * POWERS[left];
    }

    /** One of 64 bits for the first three characters of a name. */
    private static long startBit(int first, int second, int third) {
        return 1L << (((first * FACTOR + second) * FACTOR + third) % Long.SIZE);
    }

    private static long startBits(List<String> prefixes) {
        long bits = 0;
        for (String prefix : prefixes) {
            bits |= prefix.length() < 3 ? -1 : startBit(prefix.charAt(0), prefix.charAt(1), prefix.charAt(2));
        }
        return bits;
    }

    private boolean isSpecial(int from, int to) {
        if (to - from >= 3
                && (specialStarts & startBit(bytes.get(from), bytes.get(from + 1), bytes.get(from + 2))) == 0) {
            return false;
        }
        for (int n = 0; n < specialNames.size(); n++) {
            String prefix = specialNames.get(n);
            int matched = 0;
            while (matched < prefix.length()
                    && from + matched < to
                    && bytes.get(from + matched) == prefix.charAt(matched)) {
                matched++;
            }
            if (matched == prefix.length()) {
                return true;
            }
        }
        return false;
    }

    /** Spaces separate the keys. */
    private void addKeys(int from, int to) {
        int at = from;
        while (at < to) {
            int start = at;
            int hash = keyPrefix;
            for (; at < to && bytes.get(at) != ' '; at++) {
                hash = hash * FACTOR + bytes.get(at);
            }
            add(at > start ? unsigned(hash) : -1);
            at++;
        }
    }

    /** A negative hash stands for none. */
    private void add(int hash) {
        if (hash >= 0) {
            if (count == hashes.length) {
                hashes = Arrays.copyOf(hashes, count * 2);
            }
            hashes[count++] = hash;
        }
    }

    private static int unsigned(int hash) {
        return hash == Integer.MIN_VALUE ? 0 : Math.abs(hash);
    }
}
