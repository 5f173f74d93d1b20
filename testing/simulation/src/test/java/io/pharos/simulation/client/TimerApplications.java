package io.pharos.simulation.client;

import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.PharosException;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.Deadline;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Names;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Applications that set, replace and cancel timers by name, with Pharos's client. */
final class TimerApplications {
    private static final int THREADS = 8;
    private static final int CANCEL_ATTEMPTS = 10;

    private TimerApplications() {}

    static void keepDeadlines(Client client) {
        Producer producer =
                client.keep(client.connect().producer().autoCreateTopics(false).start());
        for (int i = 0; i < THREADS; i++) {
            client.repeat(0.5, () -> play(client.history, producer));
        }
    }

    private static void play(History history, Producer producer) {
        int number = history.deadlines.size();
        Deadline deadline = new Deadline("order-" + number);
        history.deadlines.add(deadline);
        set(history, producer, number);
        if (number % 2 == 0) {
            set(history, producer, number);
        }
        for (int left = number % 4 < 2 ? CANCEL_ATTEMPTS : 0; left > 0 && deadline.cancelled == null; left--) {
            try {
                deadline.cancelled = producer.cancelTimer(Names.DEADLINES, deadline.name);
                deadline.cancelledAt = history.now();
            } catch (PharosException failure) {
                deadline.hasFailedCancellation = true;
                Time.sleep(2);
            }
        }
    }

    /** Returns after a pause. A third of the timers are due about then, so that the next call races with their delivery. */
    private static void set(History history, Producer producer, int number) {
        Deadline deadline = history.deadlines.get(number);
        ThreadLocalRandom random = ThreadLocalRandom.current();
        long pauseMillis = random.nextInt(100, 12_000);
        long delayMillis =
                random.nextInt(3) == 0 ? pauseMillis + random.nextInt(-5, 10) : random.nextInt(20_000, 120_000);
        Deadline.Version version = new Deadline.Version(history.now(), delayMillis);
        Message message = Message.of(Names.DEADLINES, number + " " + deadline.versions.size());
        deadline.versions.add(version);
        try {
            version.receipt =
                    producer.setTimer(message.withTimerName(deadline.name).withDelay(Duration.ofMillis(delayMillis)));
        } catch (PharosException failure) {
            history.note("the timer " + deadline.name + " was not set: " + failure.getMessage());
        }
        version.end = history.now();
        Time.sleep(pauseMillis / 1_000.0);
    }

    /** Notes each stored copy of a timer's message. */
    static void audit(Client client) {
        client.keep(client.connect()
                .consumer("audit-deadlines")
                .subscribe(Names.DEADLINES)
                .startFrom(StartPosition.EARLIEST)
                .listen(message -> {
                    String[] numbers = message.text().split(" ", -1);
                    client.history
                            .deadlines
                            .get(Integer.parseInt(numbers[0]))
                            .versions
                            .get(Integer.parseInt(numbers[1]))
                            .copies
                            .add(new Send.Copy(message.queue(), message.queueOffset()));
                }));
    }
}
