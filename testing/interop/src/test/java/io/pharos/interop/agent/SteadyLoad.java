package io.pharos.interop.agent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/**
 * The bookkeeping of an application that sends numbered messages all the time. Every fifth job fails once, so retries are always pending.
 * A body is a topic and a number. Thread-safe.
 */
final class SteadyLoad {
    static final int KEYS = 8;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final Set<String> finished = ConcurrentHashMap.newKeySet();
    private final Set<String> seen = new HashSet<>();
    private final Map<String, Integer> latest = new HashMap<>();
    private final List<String> late = new ArrayList<>();
    private final List<Thread> senders = new CopyOnWriteArrayList<>();
    private volatile boolean isHalted;

    /** Sends a message, and throws unless it is acknowledged. */
    interface Send {
        void run(String body, int key) throws Exception;
    }

    void send(String topic, Send send) {
        senders.add(inBackground(() -> {
            for (int number = 0; !isHalted; number++) {
                try {
                    send.run(topic + " " + number, number % KEYS);
                    acknowledged.add(topic + " " + number);
                } catch (Exception unknown) {
                    // Such a message is owed to nobody.
                }
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        }));
    }

    static Thread inBackground(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Returns whether a job succeeds. */
    boolean work(String body) {
        if (numberOf(body) % 5 == 0 && failed.add(body)) {
            return false;
        }
        finished.add(body);
        return true;
    }

    /** Records a message that a group reads in order. Only its first delivery counts. */
    synchronized void workInOrder(String group, String body) {
        int number = numberOf(body);
        if (seen.add(group + " " + body) && latest.merge(group + " " + number % KEYS, number, Math::max) > number) {
            late.add(body);
        }
        if (!group.equals("keyed")) {
            finished.add(body);
        }
    }

    private static int numberOf(String body) {
        return Integer.parseInt(body.substring(body.indexOf(' ') + 1));
    }

    /** The commands that all such agents have. */
    List<String> carryOut(String command) throws InterruptedException {
        return switch (command) {
            case "acknowledged" -> List.copyOf(acknowledged);
            case "finished" -> List.copyOf(finished);
            case "retrying" ->
                failed.stream().filter(body -> !finished.contains(body)).toList();
            case "late" -> takeLate();
            case "halt" -> halt();
            default -> throw new IllegalArgumentException(command);
        };
    }

    private synchronized List<String> takeLate() {
        List<String> bodies = late.stream().filter(acknowledged::contains).toList();
        late.clear();
        return bodies;
    }

    private List<String> halt() throws InterruptedException {
        isHalted = true;
        for (Thread sender : senders) {
            sender.join();
        }
        return List.of();
    }
}
