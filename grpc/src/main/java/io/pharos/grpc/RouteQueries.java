package io.pharos.grpc;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.Assignment;
import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.Resource;
import com.google.common.net.InetAddresses;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.BrokerEndpoints;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.message.MessageKind;
import io.pharos.broker.frontend.send.SendTargets;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.extension.GetGrpcEndpoint;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** QueryRoute and QueryAssignment: the queues of a topic on all masters that serve gRPC. Thread-safe. */
final class RouteQueries {
    private static final int READ = io.pharos.protocol.route.Permission.READ;
    private static final int WRITE = io.pharos.protocol.route.Permission.WRITE;

    private final BrokerCore core;
    private final String ownName;
    private final boolean proxy;
    private final BrokerEndpoints endpoints;
    private final SendTargets targets;

    /** {@code isSelf} is false on a slave, which has the name of its master. */
    private record Master(QueueData queues, GetGrpcEndpoint.Answer endpoint, boolean isSelf) {}

    RouteQueries(BrokerCore core, Brokers brokers, BrokerEndpoints endpoints, SendTargets targets) {
        this.core = core;
        ownName = brokers.ownName();
        proxy = brokers.isProxy();
        this.endpoints = endpoints;
        this.targets = targets;
    }

    CompletableFuture<QueryRouteResponse> queryRoute(QueryRouteRequest request) {
        return queues(request.getTopic(), request.getEndpoints())
                .thenApply(queues -> QueryRouteResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .addAllMessageQueues(queues)
                        .build());
    }

    /** Every consumer pops from every broker. One of a FIFO group keeps a call open for each queue. */
    CompletableFuture<QueryAssignmentResponse> queryAssignment(QueryAssignmentRequest request) {
        GroupConfig group = core.group(Resources.group(request.getGroup()));
        boolean fifo = PopMode.ordersQueues(group) && LiteGroup.of(group) == null;
        return queues(request.getTopic(), request.getEndpoints()).thenApply(queues -> {
            List<Assignment> assignments = queues.stream()
                    .filter(queue ->
                            queue.getPermission() == Permission.READ || queue.getPermission() == Permission.READ_WRITE)
                    .filter(queue -> fifo || queue.getId() == 0)
                    // A change of the write permission must not look like another queue.
                    .map(queue ->
                            queue.toBuilder().setId(fifo ? queue.getId() : -1).setPermission(Permission.READ_WRITE))
                    .map(queue -> Assignment.newBuilder().setMessageQueue(queue).build())
                    .toList();
            if (assignments.isEmpty()) {
                throw new ApiException(
                        Code.FORBIDDEN, "topic[" + request.getTopic().getName() + "] has no readable queue");
            }
            return QueryAssignmentResponse.newBuilder()
                    .setStatus(Statuses.OK)
                    .addAllAssignments(assignments)
                    .build();
        });
    }

    private CompletableFuture<List<MessageQueue>> queues(Resource requested, Endpoints used) {
        Resource resource = Resources.repeatable(requested);
        Endpoints accessPoint = Resources.repeatable(used);
        String topic = resource.getName();
        return masters(topic).thenApply(masters -> {
            if (masters.isEmpty()) {
                String remedy = core.cluster().hasOutage(topic)
                        ? "its brokers or the name servers are down, so run 'pharos doctor'"
                        : "create it with 'pharos topic create " + topic + "', or set grpcServerPort on its brokers";
                throw new ApiException(
                        Code.TOPIC_NOT_FOUND, "topic[" + topic + "] is on no broker that serves gRPC; " + remedy);
            }
            // The address that reached this broker is known to work, also through a port mapping.
            boolean repeat = proxy
                    ? accessPoint.getAddressesCount() > 0
                    : masters.size() == 1 && masters.get(0).isSelf && accessPoint.getAddressesCount() == 1;
            String network = networkOf(accessPoint, core.grpcEndpoint(topic));
            return masters.stream()
                    .flatMap(master -> queuesOf(
                            master,
                            resource,
                            repeat
                                    ? accessPoint
                                    : endpointsOf(proxy ? core.grpcEndpoint(topic) : master.endpoint, network)))
                    .toList();
        });
    }

    /** Sorted by name. */
    private CompletableFuture<List<Master>> masters(String topic) {
        if (!core.cluster().hasNameServers()) {
            return CompletableFuture.completedFuture(Stream.ofNullable(core.topic(topic))
                    .map(own -> new QueueData(ownName, own.readQueues(), own.writeQueues(), own.permission(), 0))
                    .map(queues -> new Master(queues, core.grpcEndpoint(topic), true))
                    .toList());
        }
        return core.cluster()
                .route(topic)
                .thenCompose(route ->
                        route.isEmpty() ? CompletableFuture.completedFuture(List.of()) : masters(topic, route.get()));
    }

    private CompletableFuture<List<Master>> masters(String topic, TopicRoute route) {
        List<CompletableFuture<Optional<Master>>> masters = route.queues().stream()
                .sorted(Comparator.comparing(QueueData::brokerName))
                .flatMap(queues -> Brokers.masterOf(route, queues.brokerName()).stream()
                        .map(address -> endpoints
                                .of(address, topic)
                                .thenApply(usable -> usable.map(
                                        endpoint -> new Master(queues, endpoint, endpoints.isOwn(address))))))
                .toList();
        return CompletableFuture.allOf(masters.toArray(CompletableFuture<?>[]::new))
                .thenCombine(endpoints.excludedFrom(route, topic), (all, excluded) -> {
                    targets.routeQueried(topic, route, excluded);
                    List<Master> usable = masters.stream()
                            .flatMap(master -> master.join().stream())
                            .toList();
                    if (usable.isEmpty()
                            && route.queues().stream().anyMatch(queues -> !excluded.contains(queues.brokerName()))) {
                        throw new ApiException(
                                Code.INTERNAL_SERVER_ERROR,
                                "no master of topic[" + topic + "] responds; try again, or run 'pharos doctor'");
                    }
                    return usable;
                });
    }

    private static Stream<MessageQueue> queuesOf(Master master, Resource topic, Endpoints endpoints) {
        QueueData data = master.queues;
        MessageQueue template = MessageQueue.newBuilder()
                .setTopic(topic)
                .setBroker(Broker.newBuilder().setName(data.brokerName()).setEndpoints(endpoints))
                .addAllAcceptMessageTypes(acceptedTypes(master.endpoint.messageType()))
                .build();
        int readable = (data.permission() & READ) == 0 ? 0 : data.readQueues();
        int writable = (data.permission() & WRITE) == 0 ? 0 : data.writeQueues();
        return IntStream.range(0, Math.max(1, Math.max(readable, writable)))
                .mapToObj(id -> template.toBuilder()
                        .setId(id)
                        .setPermission(permission(id < readable, id < writable))
                        .build());
    }

    private static Permission permission(boolean readable, boolean writable) {
        if (readable) {
            return writable ? Permission.READ_WRITE : Permission.READ;
        }
        return writable ? Permission.WRITE : Permission.NONE;
    }

    private static List<MessageType> acceptedTypes(String attribute) {
        return MessageKind.acceptedBy(attribute).stream()
                .map(kind -> MessageType.valueOf(kind.name()))
                .toList();
    }

    /** The network in which this broker has advertised an address of the client's access point; empty for its own. */
    private static String networkOf(Endpoints accessPoint, GetGrpcEndpoint.Answer own) {
        return Networks.addresses(own.networks()).entrySet().stream()
                .filter(alias -> accessPoint.getAddressesList().stream()
                        .anyMatch(used -> alias.getValue().equalsIgnoreCase(used.getHost() + ":" + used.getPort())))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }

    private static Endpoints endpointsOf(GetGrpcEndpoint.Answer endpoint, String network) {
        String address =
                Networks.addresses(endpoint.networks()).getOrDefault(network, endpoint.host() + ":" + endpoint.port());
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        AddressScheme ip = host.contains(":") ? AddressScheme.IPv6 : AddressScheme.IPv4;
        return Endpoints.newBuilder()
                .setScheme(InetAddresses.isInetAddress(host) ? ip : AddressScheme.DOMAIN_NAME)
                .addAddresses(
                        Address.newBuilder().setHost(host).setPort(Integer.parseInt(address.substring(colon + 1))))
                .build();
    }
}
