package io.pharos.app.generated.client;

import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Send;
import io.pharos.app.generated.model.Topic;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Chooses the client of each send and pop: that of the program if it can express the step, and otherwise raw requests. */
public final class Clients implements AutoCloseable {
    /** The client that a program's applications are written with. */
    public enum Kind {
        RAW,
        JAVA,
        GRPC,
        /** Its responses name no queue, so only {@link KeyedApplication} sends with it. */
        HTTP
    }

    private final Cluster cluster;
    private final Model model;
    private final Wire wire;
    private final JavaClient java;
    private final GrpcClient grpc;
    private final HttpApplication http;

    /** The route at the first gRPC send to each topic name; empty once it has changed. Brokers cache it for some real time. */
    private final Map<String, List<QueueRef>> cachedRoutes = new HashMap<>();

    /** The topics and their routes when the Java client connected; null while it is not connected. */
    private List<?> javaRoutes;

    private Kind kind = Kind.RAW;

    public Clients(Cluster cluster, Model model, Wire wire) {
        this.cluster = cluster;
        this.model = model;
        this.wire = wire;
        java = new JavaClient(cluster, this::route, this::keyLayout);
        grpc = new GrpcClient(cluster, this::keyLayout);
        http = new HttpApplication(cluster);
    }

    public void use(Kind next) {
        kind = next;
    }

    /** The queues that clients find, in their order. */
    public List<QueueRef> route(String name) {
        return keyLayout(name).stream()
                .filter(queue -> cluster.running().contains(queue.broker()))
                .toList();
    }

    /** The queues over which keys are spread, in their order. A broker group that is down keeps its share. */
    public List<QueueRef> keyLayout(String name) {
        Topic topic = model.topic(name);
        return topic.queues().stream()
                .filter(topic::isRouted)
                .map(Queue::ref)
                .sorted(Comparator.comparing(QueueRef::broker))
                .toList();
    }

    private List<?> routes() {
        return model.topics().stream()
                .map(topic -> List.of(topic, route(topic.name()), keyLayout(topic.name())))
                .toList();
    }

    /** Call it after each step. A client would follow a change of a route only after some real time. */
    public void followRoutes() {
        if (javaRoutes != null && !javaRoutes.equals(routes())) {
            java.close();
            consumersLost();
            javaRoutes = null;
        }
        model.topics().stream()
                .filter(topic -> topic.brokers().size() > 1)
                .forEach(topic -> cachedRoutes.put(topic.name(), List.of()));
        cachedRoutes.replaceAll(
                (name, cached) -> model.topic(name) != null && cached.equals(route(name)) ? cached : List.of());
    }

    /** The client that has the current routes. */
    public JavaClient java() {
        followRoutes();
        if (javaRoutes == null) {
            model.topics().forEach(topic -> awaitRoute(topic.name()));
            javaRoutes = routes();
        }
        return java;
    }

    /** A further client, which stays connected until the caller closes it. */
    public JavaClient newJava() {
        model.topics().forEach(topic -> awaitRoute(topic.name()));
        return new JavaClient(cluster, this::route, this::keyLayout);
    }

    private void awaitRoute(String topic) {
        GetRouteInfo request = new GetRouteInfo(topic, true, false, null);
        for (String server : cluster.nameServers()) {
            Patience.until(
                    "the name servers have the route of " + topic,
                    () -> route(topic).size()
                            == cluster
                                    .admin()
                                    .find(server, request, ResponseCode.TOPIC_NOT_EXIST, RouteCodec::decode)
                                    .stream()
                                    .flatMap(route -> route.queues().stream())
                                    .mapToInt(QueueData::writeQueues)
                                    .sum());
        }
    }

    /** The Java client gives a repeat a new id, unless it has an idempotency key. */
    public boolean canRepeat(Send send) {
        return !isForJava(send)
                || (send.idempotencyKey() != null
                        && canCompareReceipts(send.queue().topic()));
    }

    /** Once a topic has slots, some queues may get no key, so raw requests replace the Java client. Their receipts differ. */
    public boolean canCompareReceipts(String topic) {
        return kind != Kind.JAVA || !model.topic(topic).hasSlots();
    }

    /** Its batches depend on timing, and its transactions would be checked. */
    private boolean isForJava(Send send) {
        return kind == Kind.JAVA && send.messages().size() == 1 && send.timing() != Send.Timing.HALF;
    }

    /** Only a message group chooses a queue, and a response does not show in which queue a duplicate is. */
    private boolean isForGrpc(Send send) {
        Topic topic = model.topic(send.queue().topic());
        if (kind != Kind.GRPC
                || send.messages().size() > 1
                || send.timing() != Send.Timing.NOW
                || send.idempotencyKey() != null
                || topic.settings().dedupMinutes() > 0
                || topic.settings().priority()
                || topic.brokers().size() > 1) {
            return false;
        }
        return route(topic.name()).equals(cachedRoutes.computeIfAbsent(topic.name(), name -> {
            awaitRoute(name);
            return route(name);
        }));
    }

    public Producer producerOf(Send send) {
        if (model.topic(send.queue().topic()).hasSlots()) {
            return new RawProducer(wire);
        }
        if (isForJava(send)) {
            return java();
        }
        return isForGrpc(send) ? grpc : new RawProducer(wire);
    }

    /** Returns whether the broker has accepted the recall. Any client can recall a timer of an existing topic. */
    public boolean recall(Deferred timer) {
        return switch (timer.topic().equals(model.topic(timer.topic().name())) ? kind : Kind.RAW) {
            case RAW -> new RawProducer(wire).recall(timer);
            case JAVA -> java().recall(timer);
            case GRPC -> grpc.recall(timer);
            case HTTP -> http.recall(timer);
        };
    }

    /** The client for a pop of all queues. Only raw requests show that a message is from a retry topic, and keep to one broker. */
    public Kind popperKind(Group group, Topic topic) {
        return !group.retries().isEmpty() || topic.brokers().size() > 1 ? Kind.RAW : kind;
    }

    public Popper popper(Kind client, Group group, QueueRef queue) {
        return switch (client) {
            case RAW -> new RawPopConsumer(wire, group.name(), queue.topic(), queue.broker());
            case JAVA ->
                java().popper(group.name(), queue.topic(), group.application().fromLatest());
            case GRPC -> grpc.popper(group.name(), queue.topic(), queue.broker());
            case HTTP -> http.popper(group.name(), queue.topic(), List.of(queue.broker()));
        };
    }

    /** The client that has popped a message. */
    public Popper holderOf(Group group, Delivery delivery) {
        return popper(kindOf(delivery), group, delivery.queue());
    }

    /** The kind of {@link #holderOf}. */
    public static Kind kindOf(Delivery delivery) {
        if (delivery.handle().startsWith(HttpApplication.HANDLE)) {
            return Kind.HTTP;
        }
        Kind client = delivery.handle().startsWith(JavaClient.HANDLE) ? Kind.JAVA : Kind.RAW;
        return delivery.handle().startsWith(GrpcClient.HANDLE) ? Kind.GRPC : client;
    }

    /** Closes the connections of both clients. They connect again when they are used. */
    @Override
    public void close() {
        java.close();
        grpc.close();
        consumersLost();
        javaRoutes = null;
    }

    private void consumersLost() {
        model.groups().forEach(Group::consumersLost);
    }
}
