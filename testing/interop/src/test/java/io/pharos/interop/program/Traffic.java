package io.pharos.interop.program;

import static org.awaitility.Awaitility.await;

import io.pharos.interop.program.Message.Queue;
import io.pharos.interop.program.Step.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The topic of one program, and its producer. */
final class Traffic {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int KEYS = 4;

    private final String name;
    private final Program program;
    private final Cluster cluster;
    private final Hosts hosts;
    private final History history;
    private int queuesPerGroup = 2;
    private int sent;
    private int sharedQueues;
    private int keyGeneration;
    private Mark lastSend = new Mark(0, 0);

    /** A point between two messages: the number of the later one, and a wall-clock time that separates them. */
    record Mark(int number, long millis) {}

    Traffic(String name, Program program, Cluster cluster, Hosts hosts, History history) {
        this.name = name;
        this.program = program;
        this.cluster = cluster;
        this.hosts = hosts;
        this.history = history;
    }

    /** Creates the topic and the group where they are missing, and waits for the route. */
    void declare() {
        String route = cluster.groups().stream()
                .map(group -> group + "/" + queuesPerGroup)
                .collect(Collectors.joining(" "));
        eventually(() -> {
            hosts.operator().run("updateTopic", name, queuesPerGroup);
            hosts.operator().run("createGroup", name, program.way(), program.maxRetries(), sharedQueues);
        });
        await("the route of " + name)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> hosts.operator().run("route", name).equals(route));
    }

    /** A new master refuses changes for a moment. */
    private static void eventually(Runnable change) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(change::run);
    }

    void shareQueues(int members) {
        sharedQueues = members;
        declare();
    }

    void addQueue() {
        queuesPerGroup++;
        declare();
    }

    List<Queue> queues() {
        return cluster.groups().stream()
                .flatMap(group -> IntStream.range(0, queuesPerGroup).mapToObj(id -> new Queue(group, id)))
                .toList();
    }

    Mark lastSend() {
        return lastSend;
    }

    /** The point after all messages so far. */
    Mark end() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(3));
        Mark mark = new Mark(sent, System.currentTimeMillis());
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(3));
        return mark;
    }

    /** A simple consumer's messages come from the gRPC producer, which leaves the choice of queues to the broker. */
    void sendToAll(int count) {
        lastSend = end();
        for (int round = 0; round < count; round++) {
            queues().forEach(queue -> send(program.way() == Way.GRPC_SIMPLE ? Queue.UNKNOWN : queue, Outcome.GOOD));
        }
    }

    void sendKeys(int count) {
        lastSend = end();
        for (int index = 0; index < count * KEYS; index++) {
            String key = keyGeneration + "-" + index % KEYS;
            eventually(() -> sendKey(key));
        }
    }

    private void sendKey(String key) {
        long nanos = System.nanoTime();
        int number = sent++;
        try {
            String[] place = hosts.operator()
                    .run("sendKey", name, key, number + " " + Outcome.GOOD)
                    .split("/", -1);
            Queue queue = new Queue(place[0], Integer.parseInt(place[1]));
            record(nanos, new Message(number, Outcome.GOOD, queue, Long.parseLong(place[2]), true, key));
        } catch (CompletionException failure) {
            record(nanos, new Message(number, Outcome.GOOD, Queue.UNKNOWN, -1, false, key));
            throw failure;
        }
    }

    /** Later messages have other keys, because the manual promises no order through what happens next. */
    void changeKeys() {
        keyGeneration++;
    }

    void sendToFirstQueue(Outcome first) {
        lastSend = end();
        List.of(first, Outcome.GOOD, Outcome.GOOD).forEach(outcome -> send(queues().get(0), outcome));
    }

    /** Sends a message whose outcome is in a file, and returns its number. */
    int sendScripted(Queue queue, Path script) {
        send(queue, Outcome.SCRIPTED, " " + script);
        return sent - 1;
    }

    private void send(Queue queue, Outcome outcome) {
        send(queue, outcome, "");
    }

    /** Each attempt is a message of its own, because a failed one may be stored. */
    private void send(Queue queue, Outcome outcome, String suffix) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            long nanos = System.nanoTime();
            int number = sent++;
            try {
                record(nanos, new Message(number, outcome, queue, store(queue, number + " " + outcome + suffix), true));
                return;
            } catch (CompletionException failure) {
                record(nanos, new Message(number, outcome, queue, -1, false));
                if (System.nanoTime() - deadline > 0) {
                    throw failure;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(queue.equals(Queue.UNKNOWN) ? 1_000 : 200));
            }
        }
    }

    private long store(Queue queue, String body) {
        if (queue.equals(Queue.UNKNOWN)) {
            hosts.of(program.library(), 0).run("send", name, body);
            return -1;
        }
        return Long.parseLong(hosts.operator().run("send", name, queue.broker(), queue.id(), body));
    }

    private void record(long nanos, Message message) {
        history.add(
                nanos,
                (message.isCertain() ? "sent " : "failed to send ") + message + " " + message.outcome(),
                model -> model.sent(message));
    }
}
