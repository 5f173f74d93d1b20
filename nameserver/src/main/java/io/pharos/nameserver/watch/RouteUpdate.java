package io.pharos.nameserver.watch;

import io.pharos.nameserver.route.RouteQuery;
import io.pharos.protocol.extension.ExtensionCodes;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.RouteStates;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The current route of a topic, encoded for watchers.
 *
 * @param revision the revision of this state
 * @param entry the topic's entry for a push or response body
 * @param alone a complete body with only this topic; shared, must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record RouteUpdate(String revision, RouteStates.State state, byte[] entry, ByteBuffer alone) {

    static RouteUpdate of(RouteQuery query, String revision, Reply reply) {
        RouteStates.State state = switch (reply.code()) {
            case ResponseCode.SUCCESS -> RouteStates.State.EXISTS;
            case ResponseCode.TOPIC_NOT_EXIST -> RouteStates.State.ABSENT;
            case ExtensionCodes.ROUTE_UNCHANGED -> RouteStates.State.UNCHANGED;
            default -> throw new IllegalStateException("no state of a route: code " + reply.code());
        };
        byte[] entry = RouteStates.encodeOne(query.topic(), revision, state, reply.body());
        return new RouteUpdate(revision, state, entry, ByteBuffer.wrap(RouteStates.encode(List.of(entry))));
    }

    boolean isUnchanged() {
        return state == RouteStates.State.UNCHANGED;
    }
}
