package io.pharos.simulation.client;

import io.pharos.client.PharosClient;
import io.pharos.client.producer.TransactionChecker.Outcome;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.simulation.cluster.Site;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.Delivery;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.history.Subscription;
import io.pharos.simulation.scenario.Names;
import io.pharos.testcluster.Users;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;

/** One run of an application, in a process of its own. */
final class Client {
    /** So many keys, each with a message every few seconds, reach most queues. */
    private static final int KEYS = 24;

    final String name;
    final Site site;
    final History history;

    /** Null for a producer. */
    final Reading reading;

    final int process;

    private final String keyPrefix;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private int loops;
    private boolean isStopping;

    /** Sends a message, and records its outcome unless it throws. */
    interface Sender {
        void send(Send send) throws Exception;
    }

    Client(String name, int process, boolean sharesKeys, Site site, Reading reading) {
        this.name = name;
        this.process = process;
        keyPrefix = sharesKeys ? Names.programOf(name) : name;
        this.site = site;
        this.reading = reading;
        history = site.history;
    }

    <T extends AutoCloseable> T keep(T resource) {
        resources.push(resource);
        return resource;
    }

    PharosClient connect() {
        return keep(PharosClient.builder(site.cluster.namesrvAddr())
                .credentials(Users.credential(Names.APPLICATION_USER))
                .connect());
    }

    /** Runs a task on a thread of its own, with random pauses around the mean, until the application stops. */
    void repeat(double meanPauseSeconds, Runnable task) {
        loops++;
        Time.spawn(() -> {
            while (!isStopping) {
                task.run();
                Time.sleep(meanPauseSeconds / 2, meanPauseSeconds * 3 / 2);
            }
            loops--;
        });
    }

    void sendWithoutKeys(String topic, double meanPauseSeconds, Sender sender) {
        repeat(meanPauseSeconds, () -> attempt(beginSend(topic, null), sender));
    }

    /** Each key has a thread, which waits for one send before the next, also for that of another instance. */
    void sendWithKeys(Sender sender) {
        for (int i = 0; i < KEYS; i++) {
            String key = keyPrefix + "-" + i;
            repeat(5, () -> {
                if (!history.isSending(key)) {
                    attempt(beginSend(Names.ORDERS, key), sender);
                }
            });
        }
    }

    /** Several local transactions are open at most times. */
    void sendTransactions(Sender sender) {
        for (int i = 0; i < 3; i++) {
            sendWithoutKeys(Names.ORDERS, 1, sender);
        }
    }

    /** A local transaction, once its half message is stored. Most commit. Of both kinds, every fourth is left to the checker. */
    Outcome runTransaction(Send send, MessageQueue queue) {
        history.sent(send, send.id % 3 != 0 ? queue : null);
        Time.sleep(0, 4);
        return ThreadLocalRandom.current().nextInt(4) == 0 ? Outcome.UNKNOWN : check(send.body());
    }

    /** The history is the application's database. A transaction that has been open for a minute has died with its process. */
    Outcome check(String body) {
        Send send = history.sendOf(body).orElseThrow();
        if (send.isAcknowledged()) {
            return Outcome.COMMIT;
        }
        boolean mayBeRunning = Double.isInfinite(send.end()) && history.now() < send.start() + 60;
        return mayBeRunning ? Outcome.UNKNOWN : Outcome.ROLLBACK;
    }

    Send beginSend(String topic, String key) {
        return history.beginSend(name, process, topic, key);
    }

    void attempt(Send send, Sender sender) {
        try {
            sender.send(send);
        } catch (Exception failure) {
            history.failed(send, failure);
        }
    }

    /** A listener's whole work. Returns whether it has succeeded. */
    boolean process(String body) {
        return history.sendOf(body).map(send -> process(beginDelivery(send))).orElse(true);
    }

    Delivery beginDelivery(Send send) {
        return history.beginDelivery(reading, send, process);
    }

    /** Takes a little time, so that queues are read side by side. A failing group treats each message by its number. */
    boolean process(Delivery delivery) {
        int id = delivery.send.id;
        boolean hangs = reading.fails
                && id % 307 == 100
                && reading.deliveriesOf(delivery.send).size() == 1;
        Time.sleep(0.002, 0.04);
        if (hangs) {
            Time.sleep(Subscription.HANG_SECONDS);
        }
        int failures =
                id % 61 == 7 ? Integer.MAX_VALUE : id % 37 == 5 ? Subscription.MAX_RETRIES : id % 19 == 3 ? 1 : 0;
        boolean fails = reading.fails && reading.failuresOf(delivery.send) < failures;
        history.finish(reading, delivery, fails);
        return !fails;
    }

    Callable<Boolean> stopping() {
        return () -> {
            isStopping = true;
            Time.await(120, () -> loops == 0);
            for (AutoCloseable resource : resources) {
                resource.close();
            }
            return true;
        };
    }
}
