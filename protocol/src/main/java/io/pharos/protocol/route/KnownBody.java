package io.pharos.protocol.route;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The body of a decoded registration, kept to detect whether and where the next one differs. A JSON body is stored as a
 * head (the bytes before the topic table), the table's entries in {@link TopicRun runs}, and a tail. Other formats are
 * stored in one piece. Immutable and thread-safe.
 *
 * <p>Apache RocketMQ 5.x brokers write the current time into {@code mappingDataVersion} of each JSON body. That value
 * is unused, so the comparison ignores its digits.
 */
public final class KnownBody {
    private static final byte[] NOTHING = {};

    private final ByteBuffer head;
    private final int ignoredStart;
    private final int ignoredEnd;
    private final List<TopicRun> runs;
    private final ByteBuffer tail;
    private final int size;

    private KnownBody(byte[] head, int ignoredStart, int ignoredEnd, List<TopicRun> runs, byte[] tail) {
        this.head = ByteBuffer.wrap(head);
        this.ignoredStart = ignoredStart;
        this.ignoredEnd = ignoredEnd;
        this.runs = List.copyOf(runs);
        this.tail = ByteBuffer.wrap(tail);
        int bytes = head.length + tail.length;
        for (TopicRun run : runs) {
            bytes += run.size();
        }
        this.size = bytes;
    }

    /** Creates a body that is compared byte by byte. Takes ownership of the array. */
    static KnownBody inOnePiece(byte[] bytes) {
        return new KnownBody(bytes, 0, 0, List.of(), NOTHING);
    }

    /**
     * Creates a JSON body from its parts, and takes ownership of them.
     *
     * @param ignoredStart the start of the range of the head in which digits are ignored
     * @param ignoredEnd the end of that range; equal to the start if there is none
     */
    static KnownBody of(byte[] head, int ignoredStart, int ignoredEnd, List<TopicRun> runs, byte[] tail) {
        return new KnownBody(head, ignoredStart, ignoredEnd, runs, tail);
    }

    /** The body size in bytes. */
    public int size() {
        return size;
    }

    /** The entries of the topic table, in order. Empty if the body is stored in one piece. */
    public List<TopicRun> runs() {
        return runs;
    }

    /** The number of bytes that are not shared with other bodies. */
    public int ownBytes() {
        return head.remaining() + tail.remaining();
    }

    /** Whether a buffer has the same content from position to limit. Does not copy it or move its position. */
    public boolean sameContent(ByteBuffer body) {
        if (body.remaining() != size) {
            return false;
        }
        ByteBuffer candidate = body.duplicate();
        int at = body.position();
        int end = body.limit();
        if (!sameHead(candidate, at)) {
            return false;
        }
        at += head.remaining();
        for (TopicRun run : runs) {
            if (!run.isAt(candidate, at, end)) {
                return false;
            }
            at += run.size();
        }
        return tail.mismatch(candidate.limit(end).position(at)) < 0;
    }

    private boolean sameHead(ByteBuffer candidate, int base) {
        int length = head.remaining();
        candidate.limit(base + length);
        ByteBuffer known = head.duplicate();
        for (int from = 0; ; ) {
            int difference = known.position(from).mismatch(candidate.position(base + from));
            if (difference < 0) {
                return true;
            }
            int at = from + difference;
            if (at < ignoredStart
                    || at >= ignoredEnd
                    || !isDigit(known.get(at))
                    || !isDigit(candidate.get(base + at))) {
                return false;
            }
            from = at + 1;
        }
    }

    private static boolean isDigit(byte value) {
        return value >= '0' && value <= '9';
    }
}
