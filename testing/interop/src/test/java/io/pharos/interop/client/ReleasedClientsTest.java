package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.suite.internal.Tags;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a program on the jars of a released Java client, against the servers of this build. */
@Tag(Tags.INTEGRATION)
class ReleasedClientsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(names = {"RELEASE_1_4_0", "LAST_RELEASE"})
    void clientSendsAndReceivesInEachWay(PreviousBuild release) throws Exception {
        String classPath = release.classpath()
                + File.pathSeparator
                + Path.of("target/test-classes").toAbsolutePath();
        Path results = directory.resolve("results");
        Path log = directory.resolve("log");
        try (Lab lab = new Lab(ReleasedClientsTest.class)) {
            NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
            lab.broker(BrokerSpec.master("a", server.address())
                            .as(Broker.Kind.PHAROS)
                            .with("autoCreateTopicEnable", "true")
                            .with("messageDelayLevel", "1s"))
                    .awaitRegistered(server);
            Process program = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            classPath,
                            Program.class.getName(),
                            server.address(),
                            results.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertThat(program.waitFor(3, TimeUnit.MINUTES) && program.exitValue() == 0)
                        .as(Files.readString(log))
                        .isTrue();
            } finally {
                program.destroyForcibly();
            }
        }

        assertThat(Files.readAllLines(results))
                .containsExactly(
                        "polled [asynchronous, committed, plain, timed]",
                        "popped [asynchronous, committed, plain, timed]",
                        "retried [asynchronous, committed, plain, timed]",
                        "in order [1, 2, 3]",
                        "reply pong");
    }

    /** Uses only calls that the client of Pharos 1.4 has. Its arguments are the name server and the file for its results. */
    static final class Program {
        private static final Duration WAIT = Duration.ofSeconds(30);
        private static final int EVENTS = 4;

        private Program() {}

        public static void main(String[] args) throws Exception {
            try (PharosClient client = PharosClient.connect(args[0])) {
                Producer producer = client.producer()
                        .group("shop")
                        .sendTimeout(WAIT)
                        .transactionChecker(message -> TransactionChecker.Outcome.UNKNOWN, "Events")
                        .start();
                producer.send(Message.of("Events", "plain"));
                producer.sendAsync(Message.of("Events", "asynchronous")).get();
                producer.send(Message.of("Events", "timed").withDelay(Duration.ofSeconds(1)));
                producer.begin(Message.of("Events", "rolled back")).rollback();
                producer.begin(Message.of("Events", "committed")).commit();
                Files.write(
                        Path.of(args[1]),
                        List.of(
                                "polled " + sorted(poll(client)),
                                "popped " + sorted(pop(client)),
                                "retried " + sorted(listenWithAFailure(client)),
                                "in order " + listenInOrder(client, producer),
                                "reply " + request(client, producer)));
            }
        }

        private static List<String> poll(PharosClient client) {
            List<String> bodies = new ArrayList<>();
            PollConsumer consumer =
                    client.consumer("polling").subscribe("Events").startPolling();
            while (bodies.size() < EVENTS) {
                consumer.poll(WAIT).forEach(message -> bodies.add(message.text()));
            }
            consumer.commit();
            return bodies;
        }

        private static List<String> pop(PharosClient client) {
            List<String> bodies = new ArrayList<>();
            PopConsumer consumer =
                    client.consumer("popping").subscribe("Events").startPopping();
            while (bodies.size() < EVENTS) {
                for (PoppedMessage popped : consumer.receive(EVENTS, WAIT, WAIT)) {
                    bodies.add(popped.message().text());
                    consumer.ack(popped);
                }
            }
            return bodies;
        }

        private static List<String> listenWithAFailure(PharosClient client) throws InterruptedException {
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            AtomicBoolean hasFailed = new AtomicBoolean();
            client.consumer("failing").subscribe("Events").listen(message -> {
                if (!hasFailed.getAndSet(true)) {
                    throw new IllegalStateException("the first delivery fails");
                }
                received.add(message.text());
            });
            return take(received, EVENTS);
        }

        private static List<String> listenInOrder(PharosClient client, Producer producer) throws InterruptedException {
            List.of("1", "2", "3")
                    .forEach(body -> producer.send(Message.of("Steps", body).withOrderingKey("key")));
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            client.consumer("ordered").subscribe("Steps").listenInOrder(message -> received.add(message.text()));
            return take(received, 3);
        }

        private static String request(PharosClient client, Producer producer) {
            producer.send(Message.of("Calls", "creates the topic"));
            client.consumer("replying").subscribe("Calls", "call").listen(message -> producer.reply(message, "pong"));
            return producer.request(Message.of("Calls", "ping").withTag("call"), WAIT)
                    .text();
        }

        private static List<String> take(BlockingQueue<String> queue, int count) throws InterruptedException {
            List<String> taken = new ArrayList<>();
            while (taken.size() < count) {
                taken.add(queue.take());
            }
            return taken;
        }

        private static List<String> sorted(List<String> bodies) {
            return bodies.stream().sorted().toList();
        }
    }
}
