package io.pharos.interop.program;

import static org.awaitility.Awaitility.await;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.MessageListener;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.ApplicationHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** An application that changes from pull to pop and back under load, with both versions running for a while each time. */
final class RollingDeploy {
    private static final int KEYS = 12;
    private static final int PULLING_MEMBER = 0;
    private static final int POPPING_MEMBER = 2;
    private static final int MESSAGES_PER_PHASE = 100;
    private static final Duration SEND_INTERVAL = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String name;
    private final Version pulling;
    private final Version popping;
    private final Hosts hosts;
    private final PharosClient client;
    private final AtomicInteger sent = new AtomicInteger();
    private final List<Call> calls = new ArrayList<>();
    private volatile boolean isSending = true;

    /** How one version of the application consumes. Without a library, it uses Pharos's client. */
    record Version(@Nullable Library library, Way way) {
        /**
         * Whether it can close its connections before it acknowledges a message that it has processed. Source:
         * {@code DefaultMQPushConsumerImpl.shutdown}, which does not wait for its {@code consumeMessagePopService}.
         */
        boolean losesLastAcks() {
            return library != null && way.hasRequestMode();
        }

        @Override
        public String toString() {
            return (library == null ? "PHAROS" : library) + " " + way;
        }
    }

    private record Call(int member, long nanos, int number) {}

    /** {@code late} counts the calls that have followed one for a later message of their key, if both versions promise order. */
    record Outcome(String deploy, int repeated, int late) {}

    RollingDeploy(String name, Version pulling, Version popping, Hosts hosts, PharosClient client) {
        this.name = name;
        this.pulling = pulling;
        this.popping = popping;
        this.hosts = hosts;
        this.client = client;
    }

    synchronized void processed(int member, long nanos, int number) {
        calls.add(new Call(member, nanos, number));
    }

    /** Fails if the messages stop flowing in any phase. */
    Outcome run() {
        hosts.operator().run("updateTopic", name, 2);
        hosts.operator().run("createGroup", name, pulling.way);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> hosts.operator().run("route", name).equals("a/2 b/2"));
        Runnable stopOld = start(pulling, PULLING_MEMBER);
        CompletableFuture<Integer> sending = BatchRun.inBackground(this::send);
        try {
            awaitFlow("before the deploy");
            hosts.operator().run("createGroup", name, popping.way);
            Runnable stopNew = start(popping, POPPING_MEMBER);
            awaitFlow("during the deploy");
            stopOld.run();
            awaitFlow("after the deploy");
            Runnable stopRestored = start(pulling, PULLING_MEMBER);
            awaitFlow("during the rollback");
            stopNew.run();
            awaitFlow("after the rollback");
            isSending = false;
            awaitProcessed("at the end", sending.join());
            stopRestored.run();
        } finally {
            isSending = false;
        }
        return outcome();
    }

    private Runnable start(Version version, int member) {
        if (version.library != null) {
            ApplicationHost host = hosts.of(version.library, member);
            host.run("start", name, member, version.way, "FIRST", version.way.pops() ? 1 : 2, -1);
            return () -> host.run("stop", name, member);
        }
        ConsumerBuilder builder = client.consumer(name).subscribe(name).startFrom(StartPosition.EARLIEST);
        MessageListener listener = message -> processed(
                member, System.nanoTime(), Integer.parseInt(message.text().split(" ", -1)[0]));
        PushConsumer consumer = switch (version.way) {
            case ORDERLY -> builder.listenInOrder(listener);
            case PUSH -> builder.listen(listener);
            default -> builder.usePop(Duration.ofSeconds(30)).listen(listener);
        };
        return consumer::close;
    }

    private int send() {
        try (Producer producer = client.producer().start()) {
            while (isSending) {
                int number = sent.get();
                producer.send(Message.of(name, number + " GOOD").withOrderingKey("key-" + number % KEYS));
                sent.incrementAndGet();
                LockSupport.parkNanos(SEND_INTERVAL.toNanos());
            }
        }
        return sent.get();
    }

    private void awaitFlow(String phase) {
        awaitProcessed(phase, sent.get() + MESSAGES_PER_PHASE);
    }

    private void awaitProcessed(String phase, int count) {
        await(this + " " + phase).atMost(TIMEOUT).until(() -> processedBelow(count) == count);
    }

    private synchronized long processedBelow(int count) {
        return calls.stream()
                .mapToInt(Call::number)
                .filter(number -> number < count)
                .distinct()
                .count();
    }

    private synchronized Outcome outcome() {
        Set<Integer> finished = new HashSet<>();
        Map<Integer, Integer> latest = new HashMap<>();
        int repeated = 0;
        int late = 0;
        calls.sort((first, second) -> Long.signum(first.nanos - second.nanos));
        Set<Call> unacknowledged = mayBeUnacknowledged();
        for (Call call : calls) {
            repeated += finished.contains(call.number) ? 1 : 0;
            if (!unacknowledged.contains(call)) {
                finished.add(call.number);
            }
            late += latest.merge(call.number % KEYS, call.number, Math::max) > call.number ? 1 : 0;
        }
        boolean promisesOrder = pulling.way.isOrdered() && popping.way.isOrdered();
        return new Outcome(toString(), repeated, promisesOrder ? late : 0);
    }

    /** A key's next message proves that the previous one was acknowledged, so only a consumer's last call of each key is in doubt. */
    private Set<Call> mayBeUnacknowledged() {
        Map<Integer, Call> lastOfKey = new HashMap<>();
        if (popping.losesLastAcks()) {
            calls.stream()
                    .filter(call -> call.member == POPPING_MEMBER)
                    .forEach(call -> lastOfKey.put(call.number % KEYS, call));
        }
        return Set.copyOf(lastOfKey.values());
    }

    @Override
    public String toString() {
        return name + " from " + pulling + " to " + popping;
    }
}
