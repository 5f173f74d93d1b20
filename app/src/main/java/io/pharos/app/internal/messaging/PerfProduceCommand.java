package io.pharos.app.internal.messaging;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos perf produce}. */
@Command(name = "produce", description = "Sends random bodies. Latency is from send to acknowledgement.")
final class PerfProduceCommand extends LoadCommand {
    @Option(names = "--in-flight", paramLabel = "N", description = "Maximum unacknowledged messages. Default: 2000.")
    private int inFlight = 2000;

    @Override
    void load(PharosClient client) throws InterruptedException {
        if (inFlight < 1) {
            throw usage("--in-flight must be 1 or more");
        }
        byte[] body = new byte[size];
        ThreadLocalRandom.current().nextBytes(body);
        Message message = Message.of(topic(), body);
        Producer producer = producer(client).start();
        // The first send connects and may create the topic. If it fails, there is nothing to measure.
        producer.send(message);
        count(size);
        begin();
        Semaphore window = new Semaphore(inFlight);
        for (long index = 1; ; index++) {
            window.acquire();
            long due = awaitTurn(index);
            if (remainingNanos() <= 0) {
                break;
            }
            CompletableFuture<SendReceipt> unused = producer.sendAsync(message).whenComplete((receipt, failure) -> {
                if (failure == null) {
                    succeeded(size, clock.monotonicNanos() - due);
                } else {
                    failed(failure);
                }
                window.release();
            });
        }
        producer.flush();
    }
}
