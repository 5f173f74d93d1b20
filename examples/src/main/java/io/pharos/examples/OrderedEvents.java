package io.pharos.examples;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Sends the events of an order asynchronously, and processes them in order with a listener. */
public final class OrderedEvents {
    private OrderedEvents() {}

    public static void main(String[] args) throws InterruptedException {
        List<String> events = List.of("created", "paid", "shipped");
        try (PharosClient client = PharosClient.connect(args.length > 0 ? args[0] : "127.0.0.1:9876")) {
            Producer producer = client.producer().start();
            List<CompletableFuture<SendReceipt>> receipts = new ArrayList<>();
            for (String event : events) {
                receipts.add(producer.sendAsync(Message.of("OrderEvents", event).withOrderingKey("order-42")));
            }
            receipts.forEach(CompletableFuture::join);

            CountDownLatch remaining = new CountDownLatch(events.size());
            client.consumer("fulfillment").subscribe("OrderEvents").listenInOrder(message -> {
                // Throwing here would retry the message before the next one of its queue.
                System.out.println(message.text());
                remaining.countDown();
            });
            remaining.await();
        }
    }
}
