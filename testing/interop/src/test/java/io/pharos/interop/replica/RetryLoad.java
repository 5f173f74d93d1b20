package io.pharos.interop.replica;

import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.time.Duration;

/** A push consumer that fails on the first delivery of every message. */
final class RetryLoad extends SteppedLoad {
    private static final String TOPIC = "retries";

    private final Producer producer;
    private final Deliveries deliveries = new Deliveries();

    RetryLoad(Clients clients) {
        super(Duration.ofMillis(200));
        producer = clients.producer;
        var unused = clients.consumer(TOPIC).threads(1).listen(message -> {
            if (message.retries() == 0) {
                throw new IOException("the first delivery fails");
            }
            deliveries.receive(message.text());
        });
    }

    @Override
    void step(long number) {
        producer.send(Message.of(TOPIC, Long.toString(number)));
        deliveries.expect(Long.toString(number));
    }

    @Override
    public void assertDelivered() {
        deliveries.check();
    }
}
