package io.pharos.store;

/** What a read returns. {@link MessageStore} takes it in place of the message count. */
enum ReadMode {
    /** Single messages, up to a count. */
    COUNTED,
    /** Single messages, limited only by bytes and scanned entries. */
    NO_COUNT_LIMIT,
    /** The same, but the records of a batch topic stay packed. */
    WHOLE_BATCHES,
    /** No message. The read only shows whether the first one is in memory. */
    LOCATE_ONLY;

    static ReadMode of(int maxMessages) {
        return switch (maxMessages) {
            case MessageStore.NO_COUNT_LIMIT -> NO_COUNT_LIMIT;
            case MessageStore.WHOLE_BATCHES -> WHOLE_BATCHES;
            case MessageStore.LOCATE_ONLY -> LOCATE_ONLY;
            default -> COUNTED;
        };
    }
}
