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
        grpc = new PopPeers(clients.cluster.lab).java(String.join(";", clients.cluster.grpcEndpoints));
        Inspector.eventually("a gRPC send").untilAsserted(() -> step(0));
        Inspector.eventually("the push consumer").untilAsserted(() -> grpc.push(TOPIC, TOPIC));
        Inspector.eventually("a gRPC delivery").untilAsserted(this::assertDelivered);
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
