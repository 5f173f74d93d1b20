package io.pharos.broker.core.request;

import io.pharos.protocol.frame.Request;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What access control needs to know about a request, besides its action and its resources.
 *
 * @param alternatives other actions that suffice too
 * @param topicAction that the request's topics need instead; null if they need the same as its groups
 * @param recordOffset the commit log offset that a request names, whose record's topic is checked too; null for none
 * @param waits whether the response may come much later, so that a right can end meanwhile
 */
public record Authorization<Q extends Request>(
        Audience audience,
        Set<Action> alternatives,
        @Nullable Action topicAction,
        @Nullable ToLongFunction<Q> recordOffset,
        boolean waits) {
    /** Who may send a request while access control is on. */
    public enum Audience {
        /** It reveals no more than a name server does. */
        ANYBODY,
        USERS,
        /** Users with the right, also in report-only mode and despite a whitelist. */
        ADMINISTRATORS,
        /** Only a server's credential. */
        SERVERS
    }

    static <Q extends Request> Authorization<Q> ofUsers() {
        return new Authorization<>(Audience.USERS, Set.of(), null, null, false);
    }
}
