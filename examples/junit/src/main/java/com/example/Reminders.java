package com.example;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.time.Duration;
import java.util.function.Consumer;

/** Reminds a customer of an unpaid order after a day, once. */
public final class Reminders implements AutoCloseable {
    public static final String TOPIC = "reminders";

    private final Producer producer;
    private final PushConsumer consumer;

    public Reminders(PharosClient client, Consumer<String> mailer) {
        producer = client.producer().start();
        consumer = client.consumer("mailers").subscribe(TOPIC).listen(message -> mailer.accept(message.text()));
    }

    public void schedule(String order) {
        producer.send(Message.of(TOPIC, order).withIdempotencyKey(order).withDelay(Duration.ofDays(1)));
    }

    @Override
    public void close() {
        consumer.close();
        producer.close();
    }
}
