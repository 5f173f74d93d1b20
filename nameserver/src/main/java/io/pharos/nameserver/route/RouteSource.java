package io.pharos.nameserver.route;

import io.pharos.protocol.frame.Reply;
import org.jspecify.annotations.Nullable;

/** Supplies the current responses to route queries. Thread-safe; never blocks. */
public interface RouteSource {

    /**
     * Returns the current response, always with its revision: 0 with the route, 17 if no broker has the topic, or
     * {@link io.pharos.protocol.extension.ExtensionCodes#ROUTE_UNCHANGED}. The revisions for a query never decrease,
     * across all callers.
     *
     * @param knownRevision the revision that the client has for the same query; null if it has none
     */
    Reply current(RouteQuery query, @Nullable String knownRevision);

    /** Whether queries for a topic are served. Responses may be withheld just after startup. */
    boolean isReady(String topic);

    /** Whether the name server was removed from its cluster. Its routes are then incomplete, and no client may get them. */
    default boolean isRemoved() {
        return false;
    }
}
