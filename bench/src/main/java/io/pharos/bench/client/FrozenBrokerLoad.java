package io.pharos.bench.client;

import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends flat out to a frozen broker, in a JVM of its own, and prints by how many bytes the live heap grew at most. */
final class FrozenBrokerLoad {
    /** Past the default send timeout, so that expiry and reconnection are included. */
    private static final int SECONDS = 13;

    private FrozenBrokerLoad() {}

    /** Arguments: name server address, process id of the broker, body size. */
    public static void main(String[] arguments) throws IOException {
        byte[] body = new byte[Integer.parseInt(arguments[2])];
        try (PharosClient client = PharosClient.connect(arguments[0])) {
            Producer producer = client.producer().start();
            producer.send(Message.of("frozen", body));
            long before = liveHeap();
            long peak = before;
            AtomicBoolean stopped = new AtomicBoolean();
            Processes.run("kill", "-STOP", arguments[1]);
            CompletableFuture<Void> sending = CompletableFuture.runAsync(() -> {
                while (!stopped.get()) {
                    CompletableFuture<SendReceipt> unused = producer.sendAsync(Message.of("frozen", body));
                }
            });
            for (int second = 0; second < SECONDS; second++) {
                Machine.pause(Duration.ofSeconds(1));
                peak = Math.max(peak, liveHeap());
            }
            stopped.set(true);
            Processes.run("kill", "-CONT", arguments[1]);
            sending.join();
            producer.send(Message.of("frozen", body));
            System.out.println(peak - before);
        }
    }

    private static long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
