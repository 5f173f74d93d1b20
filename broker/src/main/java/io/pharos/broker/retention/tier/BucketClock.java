package io.pharos.broker.retention.tier;

import io.pharos.base.Clock;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Compares the broker's clock with the bucket's, so that a clock that has jumped ahead expires nothing. Thread-safe. */
final class BucketClock {
    static final String KEY = "clock";

    private static final Duration TOLERANCE = Duration.ofMinutes(15);

    private final ObjectStore objects;
    private final Clock clock;

    /** The bucket's time minus the monotonic clock's. */
    private volatile @Nullable Long difference;

    BucketClock(ObjectStore objects, Clock clock) {
        this.objects = objects;
        this.clock = clock;
    }

    /** Whether the last {@link #check} shows that the broker's clock is not ahead now. A directory has no clock of its own. */
    boolean confirms() {
        Long known = difference;
        return !ObjectStores.isS3(objects.url()) || (known != null && ahead(known) <= TOLERANCE.toMillis());
    }

    /** Throws if the broker's clock is ahead. May call the bucket. */
    void check() throws IOException {
        if (confirms()) {
            return;
        }
        objects.put(KEY, new byte[1]);
        long bucketMillis = objects.head(KEY)
                .orElseThrow(() -> new IOException("the object " + KEY + " is missing after its upload"))
                .modifiedMillis();
        long measured = bucketMillis - monotonicMillis();
        difference = measured;
        if (ahead(measured) > TOLERANCE.toMillis()) {
            throw new IOException("this broker's clock is " + ahead(measured) / 1000 + " s ahead of that of "
                    + objects.url() + ", so no message expires; correct the clock");
        }
    }

    private long ahead(long known) {
        return clock.wallMillis() - monotonicMillis() - known;
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }
}
