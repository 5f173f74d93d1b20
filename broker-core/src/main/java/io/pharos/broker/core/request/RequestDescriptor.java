package io.pharos.broker.core.request;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.server.access.Plane;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;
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
        @Nullable BooleanSupplier openToClients,
        Authorization<Q> authorization) {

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

    /** A request that only a server's credential may send while access control is on. */
    public static <Q extends Request> RequestDescriptor<Q> replica(RequestSpec<Q> spec, Action action) {
        return server(spec, action).sentBy(Authorization.Audience.SERVERS);
    }

    /** A query that clients and tools may send to any replica. */
    public static <Q extends Request> RequestDescriptor<Q> query(RequestSpec<Q> spec) {
        return client(spec, Action.GET).onAnyReplica();
    }

    private static <Q extends Request> RequestDescriptor<Q> of(RequestSpec<Q> spec, Plane plane, Action action) {
        return new RequestDescriptor<>(
                spec,
                plane,
                action,
                request -> List.of(Resource.CLUSTER),
                ServedBy.MASTER,
                true,
                null,
                Authorization.ofUsers());
    }

    public RequestDescriptor<Q> on(Function<Q, List<Resource>> named) {
        return new RequestDescriptor<>(spec, plane, action, named, servedBy, rateLimited, openToClients, authorization);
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

    /** The request concerns a group, and a topic only if it names one. */
    public RequestDescriptor<Q> onGroupAndNamedTopic(
            Function<Q, @Nullable String> group, Function<Q, @Nullable String> topic) {
        return on(request -> Stream.concat(
                        Stream.of(Resource.group(group.apply(request))),
                        Stream.ofNullable(topic.apply(request))
                                .filter(name -> !name.isBlank())
                                .map(Resource::topic))
                .toList());
    }

    /** The request also concerns the topic of the record at a commit log offset. */
    public RequestDescriptor<Q> onRecord(ToLongFunction<Q> offset) {
        Authorization<Q> old = authorization;
        return with(new Authorization<>(old.audience(), old.alternatives(), old.topicAction(), offset, old.waits()));
    }

    /** Each of these actions suffices too. */
    public RequestDescriptor<Q> or(Action... others) {
        Authorization<Q> old = authorization;
        return with(new Authorization<>(
                old.audience(), Set.of(others), old.topicAction(), old.recordOffset(), old.waits()));
    }

    /** Its topics need another action than its groups. */
    public RequestDescriptor<Q> topicsNeed(Action other) {
        Authorization<Q> old = authorization;
        return with(new Authorization<>(old.audience(), old.alternatives(), other, old.recordOffset(), old.waits()));
    }

    /** It is a long poll, which ends when its sender loses the right. */
    public RequestDescriptor<Q> waiting() {
        Authorization<Q> old = authorization;
        return with(
                new Authorization<>(old.audience(), old.alternatives(), old.topicAction(), old.recordOffset(), true));
    }

    public RequestDescriptor<Q> sentBy(Authorization.Audience audience) {
        Authorization<Q> old = authorization;
        return with(
                new Authorization<>(audience, old.alternatives(), old.topicAction(), old.recordOffset(), old.waits()));
    }

    private RequestDescriptor<Q> with(Authorization<Q> next) {
        return new RequestDescriptor<>(spec, plane, action, resources, servedBy, rateLimited, openToClients, next);
    }

    /** The request concerns all resources of these kinds. */
    public RequestDescriptor<Q> onAll(Resource.Kind... kinds) {
        List<Resource> all =
                Stream.of(kinds).map(kind -> new Resource(kind, Resource.ALL)).toList();
        return on(request -> all);
    }

    public RequestDescriptor<Q> relayed() {
        return new RequestDescriptor<>(
                spec, plane, action, resources, ServedBy.MASTER_VIA_RELAY, rateLimited, openToClients, authorization);
    }

    public RequestDescriptor<Q> onAnyReplica() {
        return new RequestDescriptor<>(
                spec, plane, action, resources, ServedBy.ANY_REPLICA, rateLimited, openToClients, authorization);
    }

    public RequestDescriptor<Q> withoutRateLimit() {
        return new RequestDescriptor<>(spec, plane, action, resources, servedBy, false, openToClients, authorization);
    }

    public RequestDescriptor<Q> openToClientsWhile(BooleanSupplier condition) {
        return new RequestDescriptor<>(spec, plane, action, resources, servedBy, rateLimited, condition, authorization);
    }

    /** The resources of a request that this descriptor's spec has decoded. */
    @SuppressWarnings("unchecked") // The pipeline gives a step only the requests of its own descriptor.
    public List<Resource> resourcesOf(Request request) {
        return resources.apply((Q) request);
    }

    /** The commit log offset that such a request names, if the descriptor has {@link #onRecord}. */
    @SuppressWarnings("unchecked") // As above.
    public OptionalLong recordOf(Request request) {
        ToLongFunction<Q> offset = authorization.recordOffset();
        return offset == null ? OptionalLong.empty() : OptionalLong.of(offset.applyAsLong((Q) request));
    }
}
