package io.pharos.broker.tier.internal;

import io.pharos.base.Clock;
import io.pharos.store.internal.object.ObjectStore;
import io.pharos.store.internal.object.ObjectStores;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Compares the broker's clock with the bucket's, so that a clock that has jumped ahead expires nothing. Not thread-safe. */
final class BucketClock {
    static final String KEY = "clock";

    private static final Duration TOLERANCE = Duration.ofMinutes(15);

    private final ObjectStore objects;
    private final Clock clock;

    /** The bucket's time minus the monotonic clock's. */
    private @Nullable Long difference;

    BucketClock(ObjectStore objects, Clock clock) {
        this.objects = objects;
        this.clock = clock;
    }

    /** Throws if the broker's clock is ahead. A directory has no clock of its own. */
    void check() throws IOException {
        if (!ObjectStores.isS3(objects.url()) || (difference != null && ahead(difference) <= TOLERANCE.toMillis())) {
            return;
        }
        objects.put(KEY, new byte[1]);
        long bucketMillis = objects.head(KEY)
                .orElseThrow(() -> new IOException("the object " + KEY + " is missing after its upload"))
                .modifiedMillis();
        difference = bucketMillis - monotonicMillis();
        if (ahead(difference) > TOLERANCE.toMillis()) {
            throw new IOException("this broker's clock is " + ahead(difference) / 1000 + " s ahead of that of "
                    + objects.url() + ", so no pack expires; correct the clock");
        }
    }

    private long ahead(long known) {
        return clock.wallMillis() - monotonicMillis() - known;
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }
}
