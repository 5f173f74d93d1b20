package io.pharos.bench.queue;

import io.pharos.bench.subject.PulsarSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.SubscriptionType;
import org.jspecify.annotations.Nullable;

/** The consumers of a Key_Shared subscription. They do not wait for the receipts of their acknowledgements, which the client groups. */
final class PulsarWorkers {
    private PulsarWorkers() {}

    /** They prefetch nothing before their first poll. */
    static WorkQueue.Workers start(PulsarSystem pulsar, String topic) throws IOException {
        PollingWorkers workers = new PollingWorkers();
        for (int i = 0; i < WorkQueue.WORKERS; i++) {
            Consumer<byte[]> consumer = pulsar.client()
                    .newConsumer()
                    .topic(topic)
                    .subscriptionName(topic)
                    .subscriptionType(SubscriptionType.Key_Shared)
                    .isAckReceiptEnabled(true)
                    .startPaused(true)
                    .subscribe();
            workers.add(consumer, tally -> poll(consumer, tally));
        }
        return workers;
    }

    private static void poll(Consumer<byte[]> consumer, Tally tally) {
        consumer.resume();
        for (Message<byte[]> message = next(consumer); message != null; message = next(consumer)) {
            int number = tally.received(ByteBuffer.wrap(message.getData()));
            var unused = consumer.acknowledgeAsync(message).whenComplete((done, failure) -> {
                if (failure == null) {
                    tally.acknowledged(number);
                } else {
                    tally.fail(failure);
                }
            });
        }
    }

    private static @Nullable Message<byte[]> next(Consumer<byte[]> consumer) {
        try {
            return consumer.receive(100, TimeUnit.MILLISECONDS);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
