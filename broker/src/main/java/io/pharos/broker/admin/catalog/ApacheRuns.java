package io.pharos.broker.admin.catalog;

import java.nio.file.Path;

/**
 * When Apache RocketMQ last led this replica's broker group. It has got each command of that time directly and has recorded none, so
 * the catalog must not repeat them, however late it first reaches another group. One thread uses it.
 */
final class ApacheRuns {
    static final String FILE = "apache-until";

    /** The replica follows an Apache RocketMQ master. */
    static final long ONGOING = Long.MAX_VALUE;

    private final LocalFile<Stored> file;
    private long untilMillis;

    /** The file's content. */
    record Stored(long millis) {}

    ApacheRuns(Path directory) {
        file = new LocalFile<>(directory, FILE, Stored.class, new Stored(0));
        untilMillis = file.stored().millis;
    }

    /** In epoch milliseconds; 0 for never. */
    long untilMillis() {
        return untilMillis;
    }

    /** Records whether Apache RocketMQ leads the group now. */
    void update(boolean leads, long nowMillis) {
        if (leads || untilMillis == ONGOING) {
            untilMillis = leads ? ONGOING : nowMillis;
        }
        file.store(new Stored(untilMillis));
    }

    /** Apache RocketMQ had the store before this start. */
    void takenOver(long nowMillis) {
        untilMillis = nowMillis;
        file.store(new Stored(untilMillis));
    }
}
