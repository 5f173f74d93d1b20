package io.pharos.simulation.client;

import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.PharosException;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Names;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Applications with Pharos's client, with its default settings. */
final class PharosApplications {
    private PharosApplications() {}

    static void sendWithKeys(Client client) {
        client.sendWithKeys(sender(client, send -> message(send).withOrderingKey(send.key)));
    }

    static void sendWithoutKeys(Client client, String topic) {
        client.sendWithoutKeys(topic, 1, sender(client, PharosApplications::message));
    }

    static void sendOneWithoutKey(Client client) {
        Client.Sender sender = sender(client, PharosApplications::message);
        client.attempt(client.beginSend(Names.ORDERS, null), sender);
    }

    /** Every other message is due in one to four minutes. */
    static void sendSomeTimed(Client client) {
        client.sendWithoutKeys(
                Names.SCRATCH,
                2,
                sender(
                        client,
                        send -> send.id % 2 == 0
                                ? message(send)
                                : message(send).withDelay(Duration.ofSeconds(60 + send.id % 180))));
    }

    /** Sends one message for each of many keys, and returns when all have ended. */
    static void sendDistinctKeys(Client client, int count) {
        Client.Sender sender = sender(client, send -> message(send).withOrderingKey(send.key));
        IntStream.range(0, count)
                .mapToObj(
                        key -> client.beginSend(Names.ORDERS, UUID.randomUUID().toString()))
                .forEach(send -> client.attempt(send, sender));
    }

    private static Message message(Send send) {
        return Message.of(send.topic, send.body());
    }

    private static Client.Sender sender(Client client, Function<Send, Message> form) {
        Producer producer = client.keep(client.connect().producer().start());
        return send -> client.history.sent(send, producer.send(form.apply(send)).queue());
    }

    static void listen(Client client) {
        client.keep(consumer(client).listen(message -> client.process(message.text())));
    }

    static void listenByPop(Client client) {
        client.keep(consumer(client).usePop(Duration.ofSeconds(30)).listen(message -> client.process(message.text())));
    }

    static void listenInOrder(Client client) {
        client.keep(consumer(client).listenInOrder(message -> client.process(message.text())));
    }

    /** One producer with keys keeps three of its threads busy. */
    static void listenSlowlyInOrder(Client client) {
        client.keep(consumer(client).listenInOrder(message -> {
            Time.sleep(0.6);
            client.process(message.text());
        }));
    }

    static void poll(Client client) {
        PollConsumer consumer = client.keep(consumer(client).startPolling());
        client.repeat(0.01, () -> {
            try {
                consumer.poll(Duration.ofSeconds(1)).forEach(message -> client.process(message.text()));
            } catch (PharosException failure) {
                client.history.note(client.name + " could not poll: " + failure.getMessage());
                Time.sleep(1);
            }
        });
    }

    private static ConsumerBuilder consumer(Client client) {
        return client.connect()
                .consumer(client.reading.group)
                .subscribe(client.reading.topic)
                .startFrom(StartPosition.EARLIEST);
    }
}
