package com.example;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Places orders in the topic {@code orders}, and ships them as the group {@code shipping}. */
@RestController
class Orders implements AutoCloseable {
    private final Set<String> shipped = new ConcurrentSkipListSet<>();
    private final Producer producer;
    private final PushConsumer consumer;

    Orders(PharosClient client) {
        producer = client.producer().start();
        consumer = client.consumer("shipping").subscribe("orders").listen(message -> shipped.add(message.text()));
    }

    /** A caller may repeat the request: a topic with a deduplication window stores each order once. */
    @PostMapping("/orders/{id}")
    String place(@PathVariable String id) {
        return producer.send(Message.of("orders", id).withIdempotencyKey(id)).messageId();
    }

    @GetMapping("/shipped")
    List<String> shipped() {
        return List.copyOf(shipped);
    }

    @Override
    public void close() {
        consumer.close();
        producer.close();
    }
}
