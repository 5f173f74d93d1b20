package io.pharos.simulation.client;

import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.PharosException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker.Outcome;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.history.Subscription;
import io.pharos.simulation.scenario.Names;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Applications with Pharos's client, with its default settings. */
final class PharosApplications {
    private PharosApplications() {}

    static void sendWithKeys(Client client) {
        client.sendWithKeys(sender(client, send -> message(send).withOrderingKey(send.key)));
    }

    static void sendWithoutKeys(Client client, String topic) {
        client.sendWithoutKeys(topic, 1, sender(client, PharosApplications::message));
    }

    static void sendOneWithoutKey(Client client) {
        Client.Sender sender = sender(client, PharosApplications::message);
        client.attempt(client.beginSend(Names.ORDERS, null), sender);
    }

    /** A third of the messages have a timer of one to four minutes, and a third a delay level of 5 s to a minute. */
    static void sendSomeTimed(Client client) {
        client.sendWithoutKeys(Names.SCRATCH, 2, sender(client, send -> switch (send.id % 3) {
            case 0 -> message(send).withDelay(Duration.ofSeconds(60 + send.id % 180));
            case 1 -> message(send).withDelayLevel(2 + send.id % 4);
            default -> message(send);
        }));
    }

    /** Sends one message for each of many keys, and returns when all have ended. */
    static void sendDistinctKeys(Client client, int count) {
        Client.Sender sender = sender(client, send -> message(send).withOrderingKey(send.key));
        IntStream.range(0, count)
                .mapToObj(
                        key -> client.beginSend(Names.ORDERS, UUID.randomUUID().toString()))
                .forEach(send -> client.attempt(send, sender));
    }

    static void sendTransactions(Client client) {
        Producer producer = startChecker(client);
        client.sendTransactions(send -> {
            try (Transaction transaction = producer.begin(message(send))) {
                decide(
                        client,
                        transaction,
                        client.runTransaction(send, transaction.receipt().queue()));
            }
        });
    }

    private static void decide(Client client, Transaction transaction, Outcome outcome) {
        try {
            if (outcome == Outcome.COMMIT) {
                transaction.commit();
            } else if (outcome == Outcome.ROLLBACK) {
                transaction.rollback();
            }
        } catch (PharosException leftToChecker) {
            client.history.note(client.name + " could not end a transaction: " + leftToChecker.getMessage());
        }
    }

    static Producer startChecker(Client client) {
        return client.keep(client.connect()
                .producer()
                .group(Names.TRANSACTION_GROUP)
                .transactionChecker(message -> client.check(message.text()), Names.ORDERS)
                .start());
    }

    private static Message message(Send send) {
        return Message.of(send.topic, send.body());
    }

    private static Client.Sender sender(Client client, Function<Send, Message> form) {
        Producer producer =
                client.keep(client.connect().producer().autoCreateTopics(false).start());
        return send -> client.history.sent(send, producer.send(form.apply(send)).queue());
    }

    static void listen(Client client) {
        client.keep(consumer(client).listen(message -> process(client, message)));
    }

    static void listenByPop(Client client) {
        client.keep(consumer(client)
                .usePop(Duration.ofSeconds(Subscription.INVISIBLE_SECONDS))
                .listen(message -> process(client, message)));
    }

    static void listenInOrderByPop(Client client) {
        client.keep(consumer(client)
                .usePop(Duration.ofSeconds(Subscription.INVISIBLE_SECONDS))
                .listenInOrder(message -> process(client, message)));
    }

    static void listenInOrder(Client client) {
        client.keep(consumer(client).listenInOrder(message -> process(client, message)));
    }

    /** One producer with keys keeps three of its threads busy. */
    static void listenSlowlyInOrder(Client client) {
        client.keep(consumer(client).listenInOrder(message -> {
            Time.sleep(0.6);
            process(client, message);
        }));
    }

    static void poll(Client client) {
        PollConsumer consumer = client.keep(consumer(client).startPolling());
        client.repeat(0.01, () -> {
            try {
                consumer.poll(Duration.ofSeconds(1)).forEach(message -> process(client, message));
            } catch (PharosException failure) {
                client.history.note(client.name + " could not poll: " + failure.getMessage());
                Time.sleep(1);
            }
        });
    }

    /** Notes each stored copy of a message. */
    static void audit(Client client) {
        client.keep(consumer(client).listen(message -> {
            client.history
                    .sendOf(message.text())
                    .ifPresent(send -> send.copies.add(new Send.Copy(message.queue(), message.queueOffset())));
            process(client, message);
        }));
    }

    /** Notes the dead letters of all groups that fail. */
    static void auditDeadLetters(Client client) {
        for (Reading reading : client.history.readings) {
            if (reading.fails && Double.isInfinite(reading.end())) {
                client.keep(client.connect()
                        .consumer("letters-of-" + reading.group)
                        .subscribe("%DLQ%" + reading.group)
                        .allowMissingTopics()
                        .startFrom(StartPosition.EARLIEST)
                        .listen(message -> client.history.sendOf(message.text()).ifPresent(reading.deadLetters::add)));
            }
        }
    }

    private static void process(Client client, ReceivedMessage message) {
        if (message.retries() == 0) {
            client.history.sendOf(message.text()).ifPresent(send -> send.foundIn(message.queue()));
        }
        if (!client.process(message.text())) {
            throw new ListenerFailure();
        }
    }

    /** Has no stack trace, which would fill the history. */
    private static final class ListenerFailure extends RuntimeException {
        private static final long serialVersionUID = 1;

        ListenerFailure() {
            super("the listener fails on purpose", null, false, false);
        }
    }

    private static ConsumerBuilder consumer(Client client) {
        return client.connect()
                .consumer(client.reading.group)
                .subscribe(client.reading.topic)
                .startFrom(StartPosition.EARLIEST);
    }
}
