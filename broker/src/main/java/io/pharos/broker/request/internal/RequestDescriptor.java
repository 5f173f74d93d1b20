package io.pharos.broker.request.internal;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.server.access.Plane;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the {@link Pipeline} knows about a request. A descriptor starts with the safe choices: the request
 * concerns the whole cluster, only a master serves it, and it counts toward rate limits.
 *
 * @param resources derives them from a decoded request
 * @param rateLimited false if a refusal for the sender's rate would do harm
 * @param openToClients while this holds, a sender that only the client plane admits passes too; null for never
 */
public record RequestDescriptor<Q extends Request>(
        RequestSpec<Q> spec,
        Plane plane,
        Action action,
        Function<Q, List<Resource>> resources,
        ServedBy servedBy,
        boolean rateLimited,
        @Nullable BooleanSupplier openToClients) {

    /** Which replicas of a group run a request's handler. */
    public enum ServedBy {
        /** A slave refuses the request with code 14. */
        MASTER,
        /**
         * In controller mode, a slave relays the request to the master. With fixed roles its handler runs, and the log
         * refuses what it appends.
         */
        MASTER_VIA_RELAY,
        /** The request changes nothing that replicas share, or its handler deals with slaves itself. */
        ANY_REPLICA
    }

    public static <Q extends Request> RequestDescriptor<Q> client(RequestSpec<Q> spec, Action action) {
        return of(spec, Plane.CLIENT, action);
    }

    public static <Q extends Request> RequestDescriptor<Q> operator(RequestSpec<Q> spec, Action action) {
        return of(spec, Plane.OPERATOR, action);
    }

    /** A request of another server, which any replica serves. */
    public static <Q extends Request> RequestDescriptor<Q> server(RequestSpec<Q> spec, Action action) {
        return of(spec, Plane.BROKER, action).onAnyReplica();
    }

    /** A query that clients and tools may send to any replica. */
    public static <Q extends Request> RequestDescriptor<Q> query(RequestSpec<Q> spec) {
        return client(spec, Action.GET).onAnyReplica();
    }

    private static <Q extends Request> RequestDescriptor<Q> of(RequestSpec<Q> spec, Plane plane, Action action) {
        return new RequestDescriptor<>(
                spec, plane, action, request -> List.of(Resource.CLUSTER), ServedBy.MASTER, true, null);
    }

    public RequestDescriptor<Q> on(Function<Q, List<Resource>> named) {
        return new RequestDescriptor<>(spec, plane, action, named, servedBy, rateLimited, openToClients);
    }

    public RequestDescriptor<Q> onTopic(Function<Q, @Nullable String> topic) {
        return on(request -> List.of(Resource.topic(topic.apply(request))));
    }

    public RequestDescriptor<Q> onGroup(Function<Q, @Nullable String> group) {
        return on(request -> List.of(Resource.group(group.apply(request))));
    }

    public RequestDescriptor<Q> on(Function<Q, @Nullable String> group, Function<Q, @Nullable String> topic) {
        return on(request -> List.of(Resource.group(group.apply(request)), Resource.topic(topic.apply(request))));
    }

    /** The request concerns all resources of these kinds. */
    public RequestDescriptor<Q> onAll(Resource.Kind... kinds) {
        List<Resource> all =
                Stream.of(kinds).map(kind -> new Resource(kind, Resource.ALL)).toList();
        return on(request -> all);
    }

    public RequestDescriptor<Q> relayed() {
        return new RequestDescriptor<>(
                spec, plane, action, resources, ServedBy.MASTER_VIA_RELAY, rateLimited, openToClients);
    }

    public RequestDescriptor<Q> onAnyReplica() {
        return new RequestDescriptor<>(
                spec, plane, action, resources, ServedBy.ANY_REPLICA, rateLimited, openToClients);
    }

    public RequestDescriptor<Q> withoutRateLimit() {
        return new RequestDescriptor<>(spec, plane, action, resources, servedBy, false, openToClients);
    }

    public RequestDescriptor<Q> openToClientsWhile(BooleanSupplier condition) {
        return new RequestDescriptor<>(spec, plane, action, resources, servedBy, rateLimited, condition);
    }

    /** The resources of a request that this descriptor's spec has decoded. */
    @SuppressWarnings("unchecked") // The pipeline gives a step only the requests of its own descriptor.
    public List<Resource> resourcesOf(Request request) {
        return resources.apply((Q) request);
    }
}
