package io.pharos.interop.replica;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.protocol.broker.GroupConfig;
import java.time.Duration;
import java.util.Map;

/** The Pharos client that the loads share. */
final class Clients implements AutoCloseable {
    static final Duration SEND_TIMEOUT = Duration.ofSeconds(60);

    final Cluster cluster;
    final PharosClient client;
    final Producer producer;

    /** Set by {@link GrpcLoad}, which starts it. */
    GrpcClient grpc;

    Clients(Cluster cluster) {
        this.cluster = cluster;
        client = PharosClient.connect(cluster.nameServers);
        producer = client.producer().sendTimeout(SEND_TIMEOUT).start();
    }

    /** Creates a topic and a group of the same name, and returns a consumer of both. */
    ConsumerBuilder consumer(String name) {
        return consumer(name, Map.of());
    }

    /** The same with attributes of the topic. */
    ConsumerBuilder consumer(String name, Map<String, String> attributes) {
        create(name, attributes);
        return client.consumer(name).subscribe(name).startFrom(StartPosition.EARLIEST);
    }

    /** Creates a topic and a group of the same name. */
    void create(String name) {
        create(name, Map.of());
    }

    private void create(String name, Map<String, String> attributes) {
        cluster.inspector.createTopic(name, attributes);
        Inspector.eventually("the group")
                .untilAsserted(() -> cluster.client(cluster.awaitRepaired()).putGroup(GroupConfig.of(name)));
    }

    @Override
    public void close() {
        client.close();
    }
}
