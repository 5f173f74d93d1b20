package io.pharos.broker.send.timer;

import io.pharos.protocol.extension.TimerKey;
import java.io.IOException;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** A position in a sorted sequence of timers and tombstones. Immutable. */
interface TimerEntry {
    /** By key; a tombstone comes before the timer that it cancels. */
    Comparator<TimerEntry> ORDER = Comparator.comparing(TimerEntry::key).thenComparing(entry -> !entry.isTombstone());

    TimerKey key();

    boolean isTombstone();

    /** The timer's record; no bytes for a tombstone, null if it is corrupt. */
    byte @Nullable [] payload() throws IOException;

    /** The following entry; null at the end. */
    @Nullable
    TimerEntry next() throws IOException;
}
