package io.pharos.bench.tier;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.bench.load.JsonOrders;
import io.pharos.bench.process.Machine;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.ProduceTarget;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Fills brokers for {@link TierBenchmark}, and waits for their uploads. */
final class TierLoad {
    private static final int IN_FLIGHT = 4_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private TierLoad() {}

    /** Sends one message. The callback receives null on success. */
    interface Send {
        void send(int number, byte[] body, Consumer<@Nullable Throwable> callback);
    }

    static List<String> topics(int count) {
        return IntStream.range(0, count).mapToObj(number -> "orders-" + number).toList();
    }

    private static AdminClient admin(PharosSystem pharos) {
        return new AdminClient(new AdminConfig(List.of(pharos.address()), TIMEOUT, null, null), Clock.system());
    }

    static void produce(int messages, int bodyBytes, Send send) {
        JsonOrders orders = new JsonOrders(bodyBytes);
        Semaphore window = new Semaphore(IN_FLIGHT);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        for (int number = 0; number < messages && failed.get() == null; number++) {
            window.acquireUninterruptibly();
            send.send(number, orders.next(), failure -> {
                failed.compareAndSet(null, failure);
                window.release();
            });
        }
        window.acquireUninterruptibly(IN_FLIGHT);
        if (failed.get() != null) {
            throw new IllegalStateException("a send failed", failed.get());
        }
    }

    /** Sends to the topics in turn, each with a producer of its own. */
    static void interleave(
            List<String> topics, int messages, int bodyBytes, Function<String, ProduceTarget.Sender> open) {
        List<ProduceTarget.Sender> senders = topics.stream().map(open).toList();
        try {
            produce(
                    messages,
                    bodyBytes,
                    (number, body, callback) ->
                            senders.get(number % senders.size()).send(body, callback));
        } finally {
            senders.forEach(ProduceTarget.Sender::close);
        }
    }

    static StorageStatus awaitUploaded(PharosSystem pharos) throws IOException {
        return pollStatus(pharos, status -> requireNonNull(status.tier()).lagBytes() == 0);
    }

    /** Returns the first status that meets a condition. */
    static StorageStatus pollStatus(PharosSystem pharos, Predicate<StorageStatus> condition) throws IOException {
        long start = System.nanoTime();
        try (AdminClient admin = admin(pharos)) {
            while (true) {
                StorageStatus status = admin.read(
                        "127.0.0.1:" + pharos.broker().port(), new GetStorageStatus(null, 0), StorageStatus::decode);
                if (condition.test(status)) {
                    return status;
                }
                if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                    throw new IOException("the tier did not get there: " + status);
                }
                Machine.pause(Duration.ofSeconds(1));
            }
        }
    }
}
