package io.pharos.bench.developer;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.junit.PharosExtension;
import java.time.Duration;

/** Starts {@code pharos-junit} in a new JVM, and prints the milliseconds until a consumer has the first message. */
public final class FirstMessage {
    private FirstMessage() {}

    /** Exits 0 if the message has arrived. */
    public static void main(String[] arguments) {
        long start = System.nanoTime();
        PharosExtension pharos = new PharosExtension().withTopic("first");
        PharosClient client = pharos.client();
        client.producer().start().send(Message.of("first", "hello"));
        boolean arrived = !client.consumer("reader")
                .subscribe("first")
                .startPolling()
                .poll(Duration.ofMinutes(1))
                .isEmpty();
        System.out.println("millis=" + (System.nanoTime() - start) / 1e6);
        pharos.stop();
        System.exit(arrived ? 0 : 1);
    }
}
