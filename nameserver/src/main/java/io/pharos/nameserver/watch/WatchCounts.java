package io.pharos.nameserver.watch;

import java.util.concurrent.atomic.LongAdder;

/** The counters of route watch. Thread-safe. */
final class WatchCounts {
    final LongAdder pushes = new LongAdder();
    final LongAdder coalesced = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder stuck = new LongAdder();
}
