package io.pharos.simulation.client;

import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.PharosException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.Code;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Applications whose messages have a time to live, with Pharos's client. */
final class ExpiryApplications {
    private static final Duration INVISIBLE_TIME = Duration.ofSeconds(10);
    private static final int RECEIVES_PER_ROUND = 10;

    private ExpiryApplications() {}

    /** Every fourth message has the topic's time to live. */
    static void sendCodes(Client client) {
        History history = client.history;
        Producer producer =
                client.keep(client.connect().producer().autoCreateTopics(false).start());
        client.repeat(0.5, () -> {
            int id = history.codes.size();
            int ttl = id % 4 == 0
                    ? Names.CODE_TTL_SECONDS
                    : ThreadLocalRandom.current().nextInt(3, Names.CODE_TTL_SECONDS);
            Code code = new Code(id, history.now(), ttl);
            history.codes.add(code);
            Message message = Message.of(Names.CODES, Integer.toString(id)).withOrderingKey("user-" + id % 40);
            try {
                SendReceipt receipt =
                        producer.send(id % 4 == 0 ? message : message.withTimeToLive(Duration.ofSeconds(ttl)));
                code.end = history.now();
                code.stored = new Send.Copy(receipt.queue(), receipt.queueOffset());
            } catch (PharosException failure) {
                history.note("code " + id + " was not sent: " + failure.getMessage());
            }
        });
    }

    /** Pauses between its rounds, so that messages of all ages wait. It leaves every seventh unacknowledged. */
    static void deliverCodes(Client client) {
        PopConsumer consumer = client.keep(client.connect()
                .consumer(Names.CODE_GROUP)
                .subscribe(Names.CODES)
                .startFrom(StartPosition.EARLIEST)
                .startPopping());
        client.repeat(15, () -> {
            try {
                List<PoppedMessage> done = new ArrayList<>();
                for (int left = RECEIVES_PER_ROUND; left > 0 && receive(client.history, consumer, done); left--) {
                    Time.sleep(0.01);
                }
                done.forEach(consumer::ack);
            } catch (PharosException failure) {
                client.history.note("codes were not received: " + failure.getMessage());
            }
        });
    }

    /** Acknowledges the messages in {@code done}, and replaces them with those that it has consumed. */
    private static boolean receive(History history, PopConsumer consumer, List<PoppedMessage> done) {
        double requested = history.now();
        List<PoppedMessage> messages = consumer.ackAndReceive(done, 32, INVISIBLE_TIME, Duration.ofSeconds(1));
        done.clear();
        for (PoppedMessage popped : messages) {
            ReceivedMessage message = popped.message();
            Code code = history.codes.get(Integer.parseInt(message.text()));
            if (new Send.Copy(message.queue(), message.queueOffset()).equals(code.stored)) {
                code.lastRequested = requested;
            }
            if (code.id % 7 != 0) {
                code.isConsumed = true;
                done.add(popped);
            }
        }
        return !messages.isEmpty();
    }

    static void auditLetters(Client client) {
        client.keep(client.connect()
                .consumer("letters-of-" + Names.CODE_GROUP)
                .subscribe("%DLQ%" + Names.CODE_GROUP)
                .startFrom(StartPosition.EARLIEST)
                .listen(message -> {
                    Code code = client.history.codes.get(Integer.parseInt(message.text()));
                    code.deadAt = Math.min(code.deadAt, client.history.now());
                }));
    }
}
