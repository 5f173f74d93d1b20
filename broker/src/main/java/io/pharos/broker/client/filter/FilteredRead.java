package io.pharos.broker.client.filter;

import io.pharos.base.Clock;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.time.Duration;
import java.util.function.Predicate;

/** The filter of one store read. It ends the read after a time slice, so that slow filters take turns. */
public final class FilteredRead implements TagFilter, RecordFilter {
    private static final long TIME_SLICE_NANOS = Duration.ofMillis(20).toNanos();

    private final Predicate<String> propertiesMatch;
    private final Clock clock;
    private final long startNanos;

    FilteredRead(Predicate<String> propertiesMatch, Clock clock) {
        this.propertiesMatch = propertiesMatch;
        this.clock = clock;
        startNanos = clock.monotonicNanos();
    }

    @Override
    public boolean matches(long tagsCode) {
        return true;
    }

    @Override
    public boolean accepts(MessageRecord record) {
        return propertiesMatch.test(record.properties());
    }

    @Override
    public boolean isOutOfTime() {
        return clock.monotonicNanos() - startNanos > TIME_SLICE_NANOS;
    }
}
