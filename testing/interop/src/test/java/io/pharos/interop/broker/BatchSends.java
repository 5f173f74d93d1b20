package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Sender.Sent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Sends numbered messages to one batch topic, and keeps the position that each receipt gives. */
final class BatchSends {
    /** The number of messages in a batch of {@link Sender}. */
    private static final int APACHE_BATCH = 10;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final NameServer server;
    private final String topic;
    private final List<Sent> sent = new ArrayList<>();

    /** Creates the topic, and waits for its route. */
    BatchSends(MqAdmin admin, NameServer server, Broker broker, String topic, int queues) {
        this.server = server;
        this.topic = topic;
        String command = "updateTopic -b %s -t %s -r %d -w %d -a +queue.type=BatchCQ";
        admin.mustSucceed(
                server.address(),
                command.formatted(broker.address(), topic, queues, queues).split(" ", -1));
        broker.awaiting("a route").until(() -> server.route(topic).code() == 0);
    }

    /** The messages so far. The index of each is its number. */
    List<Sent> sent() {
        return List.copyOf(sent);
    }

    /** Sends batches of ten with Apache RocketMQ's producer, whose receipt has the offset of the first member. */
    void apacheBatches(Sender sender, int count) {
        apache(sender, "batch", count, APACHE_BATCH);
    }

    void apacheSingles(Sender sender, int count) {
        apache(sender, "sync", count, 1);
    }

    private void apache(Sender sender, String mode, int count, int batchSize) {
        int before = sender.sent().size();
        sender.send(mode, topic, sent.size(), count);
        List<Sent> results = sender.sent().subList(before, before + count);
        assertThat(results).allMatch(Sent::ok);
        for (int i = 0; i < count; i++) {
            Sent result = results.get(i);
            add(result.broker(), result.queueId(), result.offset() + i % batchSize);
        }
    }

    /**
     * Sends with the Pharos producer. The response to the first message has the topic's type. The broker is then
     * frozen, so that the other messages wait in the producer and leave as a packed batch.
     */
    void packed(Broker broker, int count) {
        int first = sent.size();
        try (PharosClient client =
                PharosClient.builder(server.address()).requestTimeout(TIMEOUT).connect()) {
            Producer producer = client.producer().sendTimeout(TIMEOUT).start();
            add(producer.send(message(first)));
            List<CompletableFuture<SendReceipt>> receipts;
            broker.child().freeze();
            try {
                receipts = IntStream.range(first + 1, first + count)
                        .mapToObj(number -> producer.sendAsync(message(number)))
                        .toList();
            } finally {
                broker.child().thaw();
            }
            receipts.forEach(receipt -> add(receipt.join()));
        }
    }

    /** The same tag, key and body as {@link Sender} sends. */
    private Message message(int number) {
        return Message.of(topic, Integer.toString(number))
                .withTag(number % 2 == 0 ? "even" : "odd")
                .withKeys("key" + number);
    }

    private void add(SendReceipt receipt) {
        add(receipt.queue().brokerName(), receipt.queue().queueId(), receipt.queueOffset());
    }

    private void add(String broker, int queueId, long offset) {
        sent.add(new Sent(0, topic, Integer.toString(sent.size()), "ok", broker, queueId, offset));
    }
}
