package io.pharos.interop.replica;

import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.PopPeers;
import java.time.Duration;

/** The producer and push consumer of Apache RocketMQ's gRPC client for Java. */
final class GrpcLoad extends SteppedLoad {
    private static final String TOPIC = "grpc";

    private final GrpcClient grpc;
    private final Deliveries deliveries = new Deliveries();

    GrpcLoad(Clients clients) {
        super(Duration.ofMillis(100));
        clients.create(TOPIC);
        // A producer whose first settings response comes too late never recovers, so each attempt starts a new one.
        grpc = Inspector.eventually("a gRPC send").until(() -> connect(clients.cluster), connected -> true);
        clients.grpc = grpc;
        deliveries.expect("first");
        Inspector.eventually("the push consumer").untilAsserted(() -> grpc.push(TOPIC, TOPIC));
        Inspector.eventually("a gRPC delivery").untilAsserted(this::assertDelivered);
    }

    private static GrpcClient connect(Cluster cluster) {
        GrpcClient client = new PopPeers(cluster.lab).java(String.join(";", cluster.grpcEndpoints));
        client.send(TOPIC, "first", "tag");
        return client;
    }

    @Override
    void step(long number) {
        grpc.send(TOPIC, Long.toString(number), "tag");
        deliveries.expect(Long.toString(number));
    }

    @Override
    public void assertDelivered() {
        grpc.pushed(TOPIC).forEach(text -> deliveries.receive(text.substring(0, text.indexOf('|'))));
        deliveries.check();
    }
}
