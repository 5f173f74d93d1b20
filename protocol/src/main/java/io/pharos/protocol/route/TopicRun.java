package io.pharos.protocol.route;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Consecutive entries of the topic table in a registration's JSON body: their bytes, including the comma before each,
 * and the decoded topics. The brokers of a cluster mostly register the same topics, and do so repeatedly. Equal bytes
 * therefore share one object, which is stored once, decoded once and compared in bulk.
 *
 * <p>The end of a run depends only on the topics in it, so adding or removing a topic changes only its own run.
 *
 * <p>Immutable except for the reference count, which is confined to one thread.
 */
public final class TopicRun {
    /** The log2 of the average run length. That gives a few KiB, beyond which bulk comparison is no faster. */
    private static final int LENGTH_BITS = 5;

    private static final int MAX_LENGTH = 4 << LENGTH_BITS;
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** The approximate heap use of a topic or an attribute, without its characters. */
    private static final int PART_BYTES = 120;

    private final ByteBuffer bytes;
    private final int[] ends;
    private final List<TopicConfig> topics;
    private int references;

    private TopicRun(byte[] bytes, int[] ends, List<TopicConfig> topics) {
        this.bytes = ByteBuffer.wrap(bytes);
        this.ends = ends;
        this.topics = List.copyOf(topics);
    }

    /** The decoded topics, in order; at least one. */
    public List<TopicConfig> topics() {
        return topics;
    }

    /** The encoded size in bytes. */
    public int size() {
        return bytes.remaining();
    }

    /** The approximate heap use. The shortest topics need several times their encoded size. */
    public long heldBytes() {
        long parts = topics.size();
        for (TopicConfig topic : topics) {
            parts += topic.attributes().size();
        }
        return size() + PART_BYTES * parts;
    }

    /** Whether another run has the same bytes. */
    public boolean sameBytes(TopicRun other) {
        return bytes.equals(other.bytes);
    }

    /** Increments the reference count. Returns true for the first reference. */
    public boolean hold() {
        return references++ == 0;
    }

    /** Decrements the reference count. Returns true if that was the last reference. */
    public boolean letGo() {
        return --references == 0;
    }

    /**
     * Whether a body contains this run at an index.
     *
     * @param body a scratch buffer, whose position and limit this method changes
     * @param end of the body
     */
    boolean isAt(ByteBuffer body, int at, int end) {
        return isAt(bytes, body, at, end);
    }

    /** Like {@link #isAt(ByteBuffer, int, int)}, for one entry. */
    boolean memberIsAt(int index, ByteBuffer body, int at, int end) {
        return isAt(bytes.slice(start(index), memberSize(index)), body, at, end);
    }

    /** Whether the next topic would start a new run. If not, this run is the end of a table. */
    boolean isComplete() {
        return endsRun(topics.getLast().name(), topics.size());
    }

    /** The encoded size of one entry. */
    int memberSize(int index) {
        return ends[index] - start(index);
    }

    private int start(int index) {
        return index == 0 ? 0 : ends[index - 1];
    }

    private static boolean isAt(ByteBuffer expected, ByteBuffer body, int at, int end) {
        int size = expected.remaining();
        if (size > end - at) {
            return false;
        }
        // Set the limit first, because a position after the old limit is rejected.
        return expected.mismatch(body.limit(at + size).position(at)) < 0;
    }

    private static boolean endsRun(String topic, int length) {
        // Names that differ in a few digits have hashes that differ in a few bits: spread them.
        int spread = topic.hashCode() * GOLDEN_RATIO;
        return length == MAX_LENGTH || Integer.numberOfLeadingZeros(spread) >= LENGTH_BITS;
    }

    /** Splits a topic table into runs. Not thread-safe. */
    static final class Splitter {
        private final ByteBuffer body;
        private final UnaryOperator<TopicRun> share;
        private final List<TopicRun> runs = new ArrayList<>();
        private final List<TopicConfig> topics = new ArrayList<>();
        private final int[] ends = new int[MAX_LENGTH];
        private int start;

        /**
         * Creates a splitter.
         *
         * @param body its position is not moved
         * @param start the index of the first entry in the body
         * @param share interns a run: it returns a cached run with the same bytes, or the given run
         */
        Splitter(ByteBuffer body, int start, UnaryOperator<TopicRun> share) {
            this.body = body.duplicate().clear();
            this.start = start;
            this.share = share;
        }

        /** Whether the next entry begins a run. */
        boolean isBetweenRuns() {
            return topics.isEmpty();
        }

        /** Whether nothing was added yet. */
        boolean isEmpty() {
            return runs.isEmpty() && topics.isEmpty();
        }

        /** Adds the next entry, which ends at an index of the body. */
        void add(TopicConfig topic, int end) {
            ends[topics.size()] = end - start;
            topics.add(topic);
            if (endsRun(topic.name(), topics.size())) {
                endRun();
            }
        }

        /** Adds a known run. Only valid between runs. */
        void add(TopicRun run) {
            runs.add(run);
            start += run.size();
        }

        /** All runs in their order. */
        List<TopicRun> finish() {
            if (!topics.isEmpty()) {
                endRun();
            }
            return runs;
        }

        private void endRun() {
            int length = topics.size();
            byte[] bytes = new byte[ends[length - 1]];
            body.get(start, bytes);
            runs.add(share.apply(new TopicRun(bytes, Arrays.copyOf(ends, length), topics)));
            start += bytes.length;
            topics.clear();
        }
    }
}
