package io.pharos.examples;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import java.time.Duration;

/** Sends a message and receives it. */
public final class Quickstart {
    private Quickstart() {}

    public static void main(String[] args) {
        String nameServer = args.length > 0 ? args[0] : "127.0.0.1:9876";
        try (PharosClient client = PharosClient.connect(nameServer)) {
            Producer producer = client.producer().start();
            producer.send(Message.of("Greetings", "hello"));

            PollConsumer consumer =
                    client.consumer("greeter").subscribe("Greetings").startPolling();
            for (ReceivedMessage message : consumer.poll(Duration.ofSeconds(30))) {
                System.out.println(message.text());
            }
        }
    }
}
