package io.pharos.interop.replica;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.GroupConfig;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** A group with order per key and runs, of which one key stays blocked, and two clients of a broadcast. */
final class KeyLoad extends SteppedLoad {
    private static final String TOPIC = "keyed";
    private static final String BROADCAST = "keyed-caches";
    private static final String OUT_OF_ORDER = "a message before an earlier one of its key";
    private static final Duration INVISIBLE = Duration.ofSeconds(4);
    private static final int KEYS = 7;

    private final Producer producer;
    private final PopConsumer keyed;
    private final Deliveries deliveries = new Deliveries();
    private final Map<PopConsumer, Deliveries> caches = new LinkedHashMap<>();

    /** The acknowledged sends that the group with keys has not processed. */
    private final NavigableSet<Long> unprocessed = new TreeSet<>();

    KeyLoad(Clients clients) {
        super(Duration.ofMillis(200));
        producer = clients.producer;
        ConsumerBuilder builder = clients.consumer(TOPIC);
        Inspector.eventually("the groups").untilAsserted(() -> {
            BrokerClient master = clients.cluster.client(clients.cluster.awaitRepaired());
            master.putGroup(GroupConfig.of(TOPIC).withAttributes(Map.of("key.max.inflight", "1", "key.max.run", "3")));
            master.putGroup(GroupConfig.of(BROADCAST).withAttributes(Map.of("pop.broadcast", "true")));
        });
        keyed = builder.startPopping();
        for (int i = 0; i < 2; i++) {
            caches.put(clients.client.consumer(BROADCAST).subscribe(TOPIC).startPopping(), new Deliveries());
        }
        deliveries.forbid(OUT_OF_ORDER);
    }

    @Override
    void step(long number) {
        String body = Long.toString(number);
        producer.send(Message.of(TOPIC, body).withOrderingKey("key" + number % KEYS));
        caches.values().forEach(cache -> cache.expect(body));
        if (number % KEYS != 0) {
            deliveries.expect(body);
            unprocessed.add(number);
        }
        receive();
    }

    private void receive() {
        caches.forEach((consumer, cache) -> consumer.receive(100, INVISIBLE, Duration.ZERO)
                .forEach(popped -> {
                    cache.receive(popped.message().text());
                    consumer.ack(popped);
                }));
        Set<Long> failedKeys = new HashSet<>();
        for (PoppedMessage popped : keyed.receive(KEYS, INVISIBLE, Duration.ZERO)) {
            long number = Long.parseLong(popped.message().text());
            if (failedKeys.contains(number % KEYS)) {
                // The rest of a run comes again after the message that has failed.
                continue;
            }
            if (unprocessed.headSet(number).stream().anyMatch(earlier -> earlier % KEYS == number % KEYS)) {
                deliveries.receive(OUT_OF_ORDER);
            }
            if (number % KEYS == 0) {
                failedKeys.add(0L);
                keyed.changeInvisibleTime(popped, Duration.ofHours(6));
            } else if (number % 10 != 1 || popped.message().retries() > 0) {
                unprocessed.remove(number);
                deliveries.receive(popped.message().text());
                keyed.ack(popped);
            } else {
                failedKeys.add(number % KEYS);
            }
        }
    }

    @Override
    public void assertDelivered() {
        receive();
        deliveries.check();
        caches.values().forEach(Deliveries::check);
    }
}
