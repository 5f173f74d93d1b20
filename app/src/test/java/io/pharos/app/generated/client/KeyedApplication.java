package io.pharos.app.generated.client;

import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.client.PharosClient;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A producer with keys that keeps running while they move, and the requests of one consumer that asks for order. */
public final class KeyedApplication implements AutoCloseable {
    public static final String TOPIC = "moving";
    public static final String GROUP = "following";

    private final Cluster cluster;
    private final Wire wire;
    private final Kind kind;
    private final PharosClient client;
    private final io.pharos.client.producer.Producer producer;

    /** Null unless the application uses HTTP. It then sends every second message of a key, and most receives. */
    private final HttpApplication http;

    private final Map<String, Integer> sentByKey = new HashMap<>();
    private int receives;

    /** How the group asks for order. */
    public enum Kind {
        KEYS,
        ORDERED,
        LITE
    }

    public KeyedApplication(Cluster cluster, Wire wire, Kind kind, boolean usesHttp) {
        this.cluster = cluster;
        http = usesHttp ? new HttpApplication(cluster) : null;
        this.wire = wire;
        this.kind = kind;
        client = PharosClient.builder(String.join(";", cluster.nameServers()))
                .requestTimeout(Patience.LONG)
                .connect();
        producer = client.producer()
                .sendTimeout(Patience.LONG)
                .autoCreateTopics(false)
                .start();
    }

    public void send(String key, Message content) {
        if (http != null && (sentByKey.merge(key, 1, Integer::sum) + key.hashCode()) % 2 == 0) {
            http.send(TOPIC, key, content);
            return;
        }
        var message = io.pharos.client.message.Message.of(TOPIC, Messages.bodyOf(content))
                .withProperty(Messages.OWN_ID, "true");
        producer.send(kind == Kind.LITE ? message.withLiteTopic(key) : message.withOrderingKey(key));
    }

    /** The messages of one response, in their order. Over HTTP, they may be those of another group. */
    public List<Delivery> receive(String broker, int max, int invisibleMinutes) {
        if (kind == Kind.LITE) {
            return lite(broker).pop(1, max, invisibleMinutes);
        }
        if (http != null && ++receives % 3 != 0) {
            return overHttp().pop(Popper.ALL_QUEUES, max, invisibleMinutes);
        }
        PopMessage pop = new PopMessage(
                GROUP,
                TOPIC,
                -1,
                max,
                Model.minutes(invisibleMinutes),
                0,
                0,
                true,
                Subscription.TAG,
                "*",
                kind == Kind.ORDERED,
                null);
        Command response = wire.call(broker, pop, PopCodes.POLLING_TIMEOUT);
        return Messages.deliveries(
                broker,
                response,
                record -> PopMessage.Answer.from(response.ext())
                        .receipt(record, broker)
                        .text());
    }

    public boolean acknowledge(Delivery delivery) {
        if (Clients.kindOf(delivery) == Clients.Kind.HTTP) {
            return overHttp().acknowledge(delivery);
        }
        String broker = delivery.queue().broker();
        return kind == Kind.LITE
                ? lite(broker).acknowledge(delivery)
                : new RawPopConsumer(wire, GROUP, TOPIC, broker).acknowledge(delivery);
    }

    private Popper overHttp() {
        return http.popper(GROUP, TOPIC, cluster.running());
    }

    private RawLiteClient lite(String broker) {
        return new RawLiteClient(wire, new QueueRef(TOPIC, broker, 0), GROUP);
    }

    @Override
    public void close() {
        client.close();
    }
}
