package io.pharos.examples;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import java.time.Duration;
import java.util.List;

/** Reads a message twice by seeking back, then commits by hand. */
public final class Replay {
    private Replay() {}

    public static void main(String[] args) {
        try (PharosClient client = PharosClient.connect(args.length > 0 ? args[0] : "127.0.0.1:9876")) {
            SendReceipt receipt = client.producer().start().send(Message.of("Audit", "login"));

            PollConsumer consumer = client.consumer("auditor").manualCommit().startPolling();
            consumer.assign(List.of(receipt.queue()));
            for (int pass = 0; pass < 2; pass++) {
                consumer.seek(receipt.queue(), receipt.queueOffset());
                consumer.poll(Duration.ofSeconds(30), 1).forEach(message -> System.out.println(message.text()));
            }
            consumer.commit();
        }
    }
}
