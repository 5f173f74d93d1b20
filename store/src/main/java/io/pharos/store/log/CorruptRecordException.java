package io.pharos.store.log;

import java.io.IOException;

/** A record of a replicated log fails its checks. */
public final class CorruptRecordException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long offset;

    public CorruptRecordException(long offset, String message) {
        super(message);
        this.offset = offset;
    }

    /** Where the record starts in the log. */
    public long offset() {
        return offset;
    }
}
