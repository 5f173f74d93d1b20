package io.pharos.nameserver.watch;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.nameserver.route.RouteQuery;
import io.pharos.nameserver.route.RouteSource;
import io.pharos.protocol.extension.ExtensionCodes;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.namesrv.GetRouteInfo;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes a route update once for all watchers with the same query. The cache is bounded in bytes. Thread-safe. */
final class RouteUpdateCache {
    private static final int ENTRY_BYTES = 200;

    private final RouteSource source;
    private final Cache<RouteQuery, RouteUpdate> cache;

    RouteUpdateCache(RouteSource source, long maxBytes) {
        this.source = source;
        this.cache = Caffeine.newBuilder()
                .maximumWeight(maxBytes)
                .weigher((RouteQuery query, RouteUpdate update) -> 2 * update.entry().length + ENTRY_BYTES)
                .executor(Runnable::run)
                .build();
    }

    /**
     * Returns the current state.
     *
     * @param sentRevision the revision last sent to the watcher; null if there is none
     */
    RouteUpdate now(RouteQuery query, @Nullable String sentRevision) {
        Reply reply = source.current(query, sentRevision);
        String revision =
                Objects.requireNonNull(GetRouteInfo.Answer.from(reply.ext()).revision(), "revision");
        if (reply.code() == ExtensionCodes.ROUTE_UNCHANGED) {
            return RouteUpdate.of(query, revision, reply);
        }
        RouteUpdate known = cache.getIfPresent(query);
        if (known == null || !known.revision().equals(revision)) {
            known = RouteUpdate.of(query, revision, reply);
            cache.put(query, known);
        }
        return known;
    }
}
