package io.pharos.interop.replica;

import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import io.pharos.interop.replica.Inspector.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A pop consumer of a priority topic that acknowledges most messages, lets some reappear, and keeps some invisible for hours. */
final class PopLoad extends SteppedLoad {
    private static final String TOPIC = "popped";
    private static final Duration INVISIBLE = Duration.ofSeconds(4);

    private final Producer producer;
    private final PopConsumer consumer;
    private final Deliveries deliveries = new Deliveries();

    /** Messages that were acknowledged or hidden while their receipts were valid. */
    private final Set<Position> settled = new HashSet<>();

    PopLoad(Clients clients) {
        super(Duration.ofMillis(50));
        producer = clients.producer;
        consumer = clients.consumer(TOPIC, Map.of("message.type", "PRIORITY")).startPopping();
        deliveries.forbid("a settled message");
        deliveries.forbid("a message behind a lower priority");
    }

    @Override
    void step(long number) {
        producer.send(Message.of(TOPIC, Long.toString(number)).withPriority((int) (number % Inspector.QUEUES)));
        deliveries.expect(Long.toString(number));
        receive();
    }

    private void receive() {
        Instant visibleAgain = Instant.now().plus(INVISIBLE);
        int previous = Integer.MAX_VALUE;
        for (PoppedMessage popped : consumer.receive(16, INVISIBLE, Duration.ofMillis(100))) {
            ReceivedMessage message = popped.message();
            Position position = new Position(message.queue().queueId(), message.queueOffset());
            if (settled.contains(position)) {
                deliveries.receive("a settled message");
            }
            if (message.priority().orElseThrow() > previous) {
                deliveries.receive("a message behind a lower priority");
            }
            previous = message.priority().orElseThrow();
            long number = Long.parseLong(message.text());
            if (number % 10 == 1 && message.retries() == 0) {
                continue;
            }
            deliveries.receive(message.text());
            if (number % 50 == 0) {
                consumer.changeInvisibleTime(popped, Duration.ofHours(6));
            } else {
                consumer.ack(popped);
            }
            if (Instant.now().isBefore(visibleAgain)) {
                settled.add(position);
            }
        }
    }

    @Override
    public void assertDelivered() {
        receive();
        deliveries.check();
    }
}
