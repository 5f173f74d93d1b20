package io.pharos.broker.core.statelog;

/**
 * Marks a record as the result of scheduled work or of a deduplicated send, and names its source. The mark is a negative prepared transaction
 * offset, a field that no client can set: one byte for the kind, seven for the source.
 */
public enum Origin {
    DELAY(0x81),
    TIMER(0x82),
    /** A producer's message to a topic with a deduplication window. The source is the window in milliseconds. */
    DEDUP(0x83),
    /** A message of a lite topic that has no other mark. It has no source. */
    LITE(0x84),
    /** A retry or dead letter that the broker has copied from one of its own messages. It has no source. */
    SEND_BACK(0x85);

    private static final int SOURCE_BITS = 56;
    private static final long SOURCE_MASK = (1L << SOURCE_BITS) - 1;

    private final long kind;

    Origin(long kind) {
        this.kind = kind << SOURCE_BITS;
    }

    /** The value of the field for a source. */
    public long mark(long source) {
        return kind | source;
    }

    /** The source that a field names; -1 if it has no mark of this kind. */
    public long source(long preparedOffset) {
        return (preparedOffset & ~SOURCE_MASK) == kind ? preparedOffset & SOURCE_MASK : -1;
    }
}
