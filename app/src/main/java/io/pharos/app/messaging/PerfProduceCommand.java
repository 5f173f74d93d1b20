package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos perf produce}. */
@Command(
        name = "produce",
        description = "Sends random bodies, or the lines of a file. Latency is from send to acknowledgement.")
final class PerfProduceCommand extends LoadCommand {
    /** The largest batch of the producer. A body that is repeated after this many bytes is in another batch. */
    private static final int BATCH_BYTES = 256 << 10;

    private static final int MAX_RANDOM_BODIES = 16_384;
    private static final int MAX_FILE_BYTES = 16 << 20;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Sends its lines in turn, to see how your messages compress. Use 256 KiB to 16 MiB.")
    private @Nullable Path file;

    @Option(names = "--in-flight", paramLabel = "N", description = "Maximum unacknowledged messages. Default: 2000.")
    private int inFlight = 2000;

    private boolean hasRepeatedBodies;

    @Override
    boolean hasRepeatedBodies() {
        return hasRepeatedBodies;
    }

    @Override
    void load(PharosClient client) throws IOException, InterruptedException {
        if (inFlight < 1) {
            throw usage("--in-flight must be 1 or more");
        }
        List<Message> messages =
                bodies().stream().map(body -> Message.of(topic(), body)).toList();
        boolean fitsInABatch = file != null && Files.size(file) < BATCH_BYTES;
        Producer producer = producer(client).start();
        // The first send connects and may create the topic. If it fails, there is nothing to measure.
        producer.send(messages.get(0));
        count(messages.get(0).bodyBuffer().remaining());
        begin();
        Semaphore window = new Semaphore(inFlight);
        for (long index = 1; ; index++) {
            window.acquire();
            long due = awaitTurn(index);
            if (remainingNanos() <= 0) {
                break;
            }
            hasRepeatedBodies = fitsInABatch && index >= messages.size();
            Message message = messages.get((int) (index % messages.size()));
            int bytes = message.bodyBuffer().remaining();
            CompletableFuture<SendReceipt> unused = producer.sendAsync(message).whenComplete((receipt, failure) -> {
                if (failure == null) {
                    succeeded(bytes, clock.monotonicNanos() - due);
                } else {
                    failed(failure);
                }
                window.release();
            });
        }
        producer.flush();
    }

    private List<byte[]> bodies() throws IOException {
        if (file == null) {
            return Stream.generate(this::randomBody)
                    .limit(Math.min(MAX_RANDOM_BODIES, BATCH_BYTES / size + 1))
                    .toList();
        } else if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
            throw usage("--file must be a file of at most 16 MiB");
        }
        // This charset keeps every byte.
        List<byte[]> lines = Files.readAllLines(file, ISO_8859_1).stream()
                .filter(line -> !line.isEmpty())
                .map(line -> line.getBytes(ISO_8859_1))
                .toList();
        if (lines.isEmpty()) {
            throw usage("--file has no line to send");
        }
        return lines;
    }

    private byte[] randomBody() {
        byte[] body = new byte[size];
        ThreadLocalRandom.current().nextBytes(body);
        return body;
    }
}
