package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.PharosException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.interop.replica.Inspector.Position;
import io.pharos.suite.internal.Soak;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends and consumes numbered messages with the Pharos client, and records what was acknowledged and read. A body is
 * {@code KIND NUMBER DUE-TIME}.
 */
final class History implements AutoCloseable {
    /** The broker's delay levels for {@link Kind#DELAYED}. */
    static final String DELAY_LEVELS = "messageDelayLevel=3s";

    private static final Duration DELAY = Duration.ofSeconds(3);
    /** Each message costs CPU time on every replica, so only a soak run sends at the higher rate. */
    private static final long PAUSE_NANOS =
            Duration.ofMillis(Soak.count(100, 20)).toNanos();

    private static final long QUICK_NANOS = Duration.ofMillis(100).toNanos();

    enum Kind {
        PLAIN,
        ORDERED,
        DELAYED,
        TIMED,
        COMMITTED,
        /** Committed only by the broker's transaction check. */
        CHECKED,
        ROLLED_BACK
    }

    private final PharosClient client;
    private final Producer producer;
    private final List<Thread> senders = new ArrayList<>();
    private final AtomicLong sequence = new AtomicLong();
    private final List<Kind> kinds;
    private final Promises promises = new Promises();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong lastAcknowledged = new AtomicLong();
    private final AtomicLong lastConsumed = new AtomicLong();
    private volatile boolean faulty;
    private volatile boolean halted;

    /** Starts the consumer, and one sender for each listed kind. */
    History(String nameServers, List<Kind> kinds) {
        this(nameServers, kinds, Duration.ofSeconds(60));
    }

    History(String nameServers, List<Kind> kinds, Duration sendTimeout) {
        client = PharosClient.connect(nameServers);
        producer = client.producer()
                .group("history")
                .sendTimeout(sendTimeout)
                .transactionChecker(
                        message -> new String(message.body(), UTF_8).startsWith(Kind.ROLLED_BACK.name())
                                ? TransactionChecker.Outcome.ROLLBACK
                                : TransactionChecker.Outcome.COMMIT,
                        Inspector.TOPIC)
                .start();
        var unused = client.consumer("history")
                .subscribe(Inspector.TOPIC)
                .startFrom(StartPosition.EARLIEST)
                .threads(2)
                .listen(this::received);
        this.kinds = kinds;
        resume();
    }

    /** Starts sending again after {@link #halt}. */
    void resume() {
        halted = false;
        senders.clear();
        kinds.forEach(kind -> senders.add(new Thread(() -> sendUntilHalted(kind), "send-" + kind)));
        senders.forEach(Thread::start);
    }

    private void sendUntilHalted(Kind kind) {
        while (!halted) {
            long number = sequence.incrementAndGet();
            boolean deferred = kind == Kind.DELAYED || kind == Kind.TIMED;
            Instant due = Instant.now().plus(deferred ? DELAY : Duration.ZERO);
            String body = kind + " " + number + " " + due.toEpochMilli();
            long start = System.nanoTime();
            boolean calm = !faulty;
            try {
                SendReceipt receipt = send(kind, Message.of(Inspector.TOPIC, body), due);
                if (receipt.queueOffset() >= 0) {
                    promises.see(new Position(receipt.queue().queueId(), receipt.queueOffset()), body);
                    lastAcknowledged.accumulateAndGet(number, Math::max);
                }
                if (kind != Kind.ROLLED_BACK) {
                    promises.acknowledge(body, calm && !faulty && System.nanoTime() - start < QUICK_NANOS);
                }
            } catch (PharosException unknown) {
                failures.add(body + ": " + unknown.getMessage());
            }
            LockSupport.parkNanos(kind == Kind.PLAIN ? PAUSE_NANOS / Soak.count(5, 10) : PAUSE_NANOS);
        }
    }

    private SendReceipt send(Kind kind, Message message, Instant due) {
        return switch (kind) {
            case PLAIN -> producer.send(message);
            case ORDERED -> producer.send(message.withOrderingKey("key"));
            case DELAYED -> producer.send(message.withDelayLevel(1));
            case TIMED -> producer.send(message.withDeliveryTime(due));
            case COMMITTED, CHECKED, ROLLED_BACK -> {
                Transaction transaction = producer.prepare(message);
                if (kind == Kind.COMMITTED) {
                    transaction.commit();
                } else if (kind == Kind.ROLLED_BACK) {
                    transaction.rollback();
                }
                yield transaction.receipt();
            }
        };
    }

    private void received(ReceivedMessage message) {
        String body = new String(message.body(), UTF_8);
        String[] words = body.split(" ", -1);
        promises.consume(
                new Position(message.queue().queueId(), message.queueOffset()), body, System.currentTimeMillis());
        lastConsumed.accumulateAndGet(Long.parseLong(words[1]), Math::max);
    }

    /** Says whether a fault may cause retries from now on. */
    void setFaulty(boolean value) {
        faulty = value;
    }

    /** Waits until a message that is sent after this call was acknowledged and consumed. Returns how long that took. */
    Duration awaitProgress() {
        long start = System.nanoTime();
        long next = sequence.get();
        await("a send and a delivery")
                .atMost(Inspector.TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> lastAcknowledged.get() > next && lastConsumed.get() > next);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    void awaitMoreAcknowledged(int messages) {
        int target = acknowledged() + messages;
        Inspector.eventually("acknowledged messages").until(() -> acknowledged() >= target);
    }

    int acknowledged() {
        return promises.acknowledged();
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Stops sending, and waits for the sends in progress. */
    void halt() throws InterruptedException {
        halted = true;
        for (Thread sender : senders) {
            sender.join();
        }
    }

    void awaitAllConsumed() {
        Inspector.eventually("all acknowledged messages at the consumer").untilAsserted(this::assertAllConsumed);
    }

    void assertAllConsumed() {
        promises.assertAllConsumed();
    }

    /** Checks the messages of one replica against everything that was acknowledged or read. */
    void check(Map<Position, String> stored) {
        promises.check(stored);
    }

    @Override
    public String toString() {
        return acknowledged() + " acknowledged, " + failures.size() + " unknown";
    }

    @Override
    public void close() {
        halted = true;
        senders.forEach(Thread::interrupt);
        client.close();
    }
}
