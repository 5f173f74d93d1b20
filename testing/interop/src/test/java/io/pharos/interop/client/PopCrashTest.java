package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import io.pharos.junit.PharosExtension;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One message ends its worker's process at each attempt, while all others are in process too. */
@Tag(Tags.INTEGRATION)
class PopCrashTest {
    private static final String NAME = "jobs";
    private static final int MAX_RETRIES = 2;
    private static final Duration INVISIBLE = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension
    final PharosExtension pharos =
            new PharosExtension().withTopic(NAME, 2, Map.of()).withGroup(NAME, MAX_RETRIES, Map.of());

    @TempDir
    Path directory;

    /** Its arguments are the name server, the kind of listener, and the number of jobs. */
    static final class Worker {
        private Worker() {}

        public static void main(String[] args) {
            int jobs = Integer.parseInt(args[2]);
            CountDownLatch running = new CountDownLatch(jobs);
            ConsumerBuilder builder = PharosClient.builder(args[0])
                    .requestTimeout(TIMEOUT)
                    .connect()
                    .consumer(NAME)
                    .subscribe(NAME)
                    .usePop(INVISIBLE)
                    .threads(jobs);
            PushConsumer unused = args[1].equals("manual")
                    ? builder.listenManually(
                            1,
                            (messages, acknowledgment) -> new Thread(() -> {
                                        work(messages, running);
                                        acknowledgment.acknowledge();
                                    })
                                    .start())
                    : builder.listenToBatches(args[1].equals("batch") ? 4 : 1, messages -> work(messages, running));
        }

        /** Before the last attempt, no job finishes sooner than the crash. */
        private static void work(List<ReceivedMessage> messages, CountDownLatch running) {
            messages.forEach(message -> running.countDown());
            boolean isLast = messages.get(0).retries() >= MAX_RETRIES;
            try {
                if (messages.stream().anyMatch(message -> message.text().equals("crash"))) {
                    if (!isLast) {
                        running.await();
                    }
                    Runtime.getRuntime().halt(1);
                }
                Thread.sleep(isLast ? 30 : Long.MAX_VALUE);
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
            messages.forEach(message -> System.out.println("done " + message.text()));
        }
    }

    /** With 80 jobs, the crash comes after those that run alone. */
    @ParameterizedTest
    @CsvSource({"single, 16, 0", "batch, 16, 7", "manual, 80, 61"})
    void onlyTheMessageThatCrashesBecomesADeadLetter(String kind, int jobs, int crashing) throws Exception {
        Producer producer = pharos.client().producer().sendTimeout(TIMEOUT).start();
        IntStream.range(0, jobs)
                .mapToObj(job -> producer.sendAsync(Message.of(NAME, job == crashing ? "crash" : "job " + job)
                        .withOrderingKey("key" + job)))
                .toList()
                .forEach(CompletableFuture::join);

        int crashes = 0;
        try (PharosAdmin admin =
                PharosAdmin.builder(pharos.nameServer()).requestTimeout(TIMEOUT).connect()) {
            for (boolean isDone = false; !isDone; ) {
                Process worker = start(kind, jobs);
                try {
                    await().until(() -> !worker.isAlive()
                            || (!finished().isEmpty()
                                    && admin.groups().describe(NAME).lag().orElse(-1) == 0));
                    isDone = worker.isAlive();
                } finally {
                    worker.destroyForcibly().waitFor();
                }
                crashes += isDone ? 0 : 1;
                assertThat(crashes).isLessThanOrEqualTo(MAX_RETRIES + 1 + jobs / 32);
                pharos.advance(INVISIBLE.plusMinutes(1));
            }
            assertThat(admin.topics().describe("%DLQ%" + NAME).queues())
                    .singleElement()
                    .satisfies(queue -> assertThat(queue.maxOffset()).isEqualTo(1));
        }

        assertThat(crashes).isGreaterThan(MAX_RETRIES);
        assertThat(finished()).hasSize(jobs - 1);
        try (PollConsumer dead =
                pharos.client().consumer("audit").subscribe("%DLQ%" + NAME).startPolling()) {
            assertThat(dead.poll(TIMEOUT)).map(ReceivedMessage::text).containsExactly("crash");
        }
    }

    private List<String> finished() throws IOException {
        return Files.readAllLines(directory.resolve("worker.log")).stream()
                .filter(line -> line.startsWith("done "))
                .distinct()
                .toList();
    }

    private Process start(String kind, int jobs) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx128m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Worker.class.getName(),
                        pharos.nameServer(),
                        kind,
                        Integer.toString(jobs))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("worker.log").toFile()))
                .start();
    }
}
