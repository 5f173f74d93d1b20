package io.pharos.broker.consume.pull;

import io.pharos.protocol.broker.PullMessage;
import org.jspecify.annotations.Nullable;

/** Pulls as consumers send them, of topic T. */
final class Pulls {
    private Pulls() {}

    /** A pull of queue 0 from an offset, without a long poll. */
    static PullMessage at(long offset) {
        return of(0, offset, 32, PullMessage.SUBSCRIPTION, null);
    }

    /** A pull of queue 0 with a long poll of ten seconds. */
    static PullMessage held(long offset, @Nullable String tags) {
        return new PullMessage(
                false,
                "g",
                "T",
                0,
                offset,
                32,
                PullMessage.SUBSCRIPTION | PullMessage.SUSPEND,
                0,
                10_000,
                tags,
                0,
                "TAG",
                null);
    }

    /** A long poll for another group and all tags. */
    static PullMessage held(String group, long offset) {
        int flags = PullMessage.SUBSCRIPTION | PullMessage.SUSPEND;
        return new PullMessage(false, group, "T", 0, offset, 32, flags, 0, 10_000, null, 0, "TAG", null);
    }

    static PullMessage of(int queue, long offset, int maxMessages, int flags, @Nullable Integer bytes) {
        return new PullMessage(false, "g", "T", queue, offset, maxMessages, flags, 0, 0, null, 0, "TAG", bytes);
    }
}
