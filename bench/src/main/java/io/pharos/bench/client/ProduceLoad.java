package io.pharos.bench.client;

import io.pharos.bench.subject.ProduceTarget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A load of asynchronous sends.
 *
 * @param inFlight of all producers together
 * @param keys ordering keys; 0 for none
 */
public record ProduceLoad(String name, int bodyBytes, int inFlight, int producers, int topics, int keys) {
    public static final ProduceLoad LARGE = new ProduceLoad("produce 1 KiB", 1024, 4_000, 2, 1, 0);
    static final ProduceLoad SMALL = new ProduceLoad("produce 100 bytes", 100, 20_000, 1, 1, 0);
    static final ProduceLoad KEYED = new ProduceLoad("produce 100 bytes with keys", 100, 20_000, 1, 1, 10_000);
    static final ProduceLoad MANY_TOPICS = new ProduceLoad("produce 1 KiB to 64 topics", 1024, 2_000, 1, 64, 0);
    static final ProduceLoad REPLICATED = new ProduceLoad("produce 1 KiB, three copies", 1024, 2_000, 1, 1, 0);

    List<String> topicNames(String prefix) {
        return IntStream.range(0, topics)
                .mapToObj(number -> prefix + "-" + number)
                .toList();
    }

    /** Each body starts with its number, from 0. */
    public Map<String, Double> run(ProduceTarget system, List<String> names, int messages) {
        return run(
                system,
                names,
                IntStream.range(0, keys).mapToObj(number -> "key-" + number).toList(),
                messages);
    }

    /** Each producer takes these ordering keys in turn, from the first. */
    public Map<String, Double> run(ProduceTarget system, List<String> names, List<String> keyNames, int messages) {
        List<ProduceTarget.Sender> senders = Stream.generate(() -> system.sender(names, keyNames))
                .limit(producers)
                .toList();
        try {
            CostMeter meter = new CostMeter(system);
            // The threads outlive the measurement, which cannot read the CPU time of one that has ended.
            ExecutorService threads = Executors.newFixedThreadPool(producers);
            try {
                CompletableFuture.allOf(IntStream.range(0, producers)
                                .mapToObj(first -> CompletableFuture.runAsync(
                                        () -> send(senders.get(first), first, messages), threads))
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
                return meter.stop(name, messages);
            } finally {
                threads.shutdown();
            }
        } finally {
            senders.forEach(ProduceTarget.Sender::close);
        }
    }

    private void send(ProduceTarget.Sender sender, int first, int messages) {
        byte[] body = new byte[bodyBytes];
        new Random(1).nextBytes(body);
        ByteBuffer number = ByteBuffer.wrap(body);
        Semaphore window = new Semaphore(inFlight / producers);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        Consumer<@Nullable Throwable> callback = failure -> {
            if (failure != null) {
                failed.set(failure);
            }
            window.release();
        };
        for (int i = first; i < messages && failed.get() == null; i += producers) {
            window.acquireUninterruptibly();
            number.putLong(0, i);
            sender.send(body, callback);
        }
        window.acquireUninterruptibly(inFlight / producers);
        if (failed.get() != null) {
            throw new IllegalStateException("a send failed", failed.get());
        }
    }
}
