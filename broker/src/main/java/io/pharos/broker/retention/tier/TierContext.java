package io.pharos.broker.retention.tier;

import io.pharos.base.Clock;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.store.MessageStore;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.tier.PackReader;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * What the work of a master needs.
 *
 * @param retentionMillis a topic's retention; {@link Long#MAX_VALUE} for no limit
 * @param mayGrow whether the memory budget lets the catalog grow
 */
record TierContext(
        TierSettings settings,
        MessageStore store,
        StateLog state,
        TierState tier,
        ObjectStore objects,
        PackReader packs,
        BucketClock bucketClock,
        ToLongFunction<String> retentionMillis,
        BooleanSupplier mayGrow,
        Clock clock) {
    static final String DIRECTORY = "tier";

    Path directory(String name) {
        return store.settings().root().resolve(DIRECTORY).resolve(name);
    }
}
