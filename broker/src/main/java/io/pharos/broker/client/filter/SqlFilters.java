package io.pharos.broker.client.filter;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageProperties;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A broker's filter settings, compiled filters and filter threads. Thread-safe. */
public final class SqlFilters {
    private static final int MAX_CACHED_CHARS = 1 << 20;
    private static final int ENTRY_OVERHEAD_CHARS = 16;

    private final Cache<String, SqlFilter> compiled = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_CACHED_CHARS)
            .weigher((String text, SqlFilter filter) -> text.length() + ENTRY_OVERHEAD_CHARS)
            .build();
    private final Executor executor;
    private final Clock clock;
    private volatile boolean enabled;
    private volatile boolean filtersRetries;

    /** Filters are disabled until {@link #configure} enables them. */
    public SqlFilters(Executor executor, Clock clock) {
        this.executor = executor;
        this.clock = clock;
    }

    public void configure(boolean enablePropertyFilter, boolean filterSupportRetry) {
        enabled = enablePropertyFilter;
        filtersRetries = enablePropertyFilter && filterSupportRetry;
    }

    /** Where to compile and evaluate filters. Clients decide their cost, so they must stay off all other threads. */
    public Executor executor() {
        return executor;
    }

    /** Whether a retried message must match the filter of its original topic. */
    public boolean filtersRetries() {
        return filtersRetries;
    }

    /** Refuses an expression type other than SQL92, and SQL92 while it is disabled. */
    public void checkSupported(String type) {
        boolean sql = type.equals(Subscription.SQL92);
        if (!sql || !enabled) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "The broker does not support consumer to filter message by " + Quoted.bounded(type)
                            + (sql ? "; set enablePropertyFilter=true" : "; use TAG or SQL92"));
        }
    }

    /** Compiles an expression or finds it in the cache. Refuses an invalid one with code 23. */
    public SqlFilter get(String expression) {
        try {
            return compiled.get(expression, SqlFilter::compile);
        } catch (InvalidFilterException invalid) {
            throw new RequestFailed(ResponseCode.SUBSCRIPTION_PARSE_FAILED, String.valueOf(invalid.getMessage()));
        }
    }

    /**
     * Creates the filter for one store read.
     *
     * @param expressions the consumer's expression for a topic, or null. Without one for the topic that is read, each
     *     message must match that of the topic that it is a retry from.
     */
    public FilteredRead forRead(String topic, Function<String, @Nullable String> expressions) {
        String own = expressions.apply(topic);
        Predicate<String> test = own != null ? get(own)::matches : properties -> matchesRetry(properties, expressions);
        return new FilteredRead(test, clock);
    }

    private boolean matchesRetry(String properties, Function<String, @Nullable String> expressions) {
        String origin = MessageProperties.get(properties, MessageProperties.RETRY_TOPIC);
        String expression = origin == null ? null : expressions.apply(origin);
        return expression == null || get(expression).matches(properties);
    }
}
