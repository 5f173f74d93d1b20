package io.pharos.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.Acknowledgment;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.message.ReceivedMessage;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

class AsyncListenerTest extends StarterFixture {
    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    static class Asynchronous {}

    static class Archive {
        private final List<String> calls = new CopyOnWriteArrayList<>();

        @Async
        @PharosListener(
                topics = "${topic}",
                group = "${group}",
                ordered = true,
                deadLetterOn = UnsupportedOperationException.class)
        void on(ReceivedMessage message, Acknowledgment acknowledgment) {
            calls.add(message.text() + " " + message.retries());
            if (message.text().equals("flaky") && message.retries() == 0) {
                throw new IllegalStateException("the archive is closed");
            }
            if (message.text().equals("fatal")) {
                throw new UnsupportedOperationException("no such archive");
            }
            acknowledgment.acknowledge();
        }

        List<String> calls() {
            return calls;
        }
    }

    @Test
    void exceptionOnTheOtherThreadFailsTheMessageWithoutATimeout() {
        send("flaky", "fatal", "good");

        application
                .withUserConfiguration(Asynchronous.class)
                .withBean(Archive.class)
                .run(context -> await().untilAsserted(
                                () -> assertThat(context.getBean(Archive.class).calls())
                                        .containsExactly("flaky 0", "flaky 1", "fatal 0", "good 0")));

        assertThat(read("%DLQ%" + group, 1).get(0).properties().get(ReceivedMessage.FAILURE_CAUSE))
                .contains("no such archive");
    }

    static class Jobs {
        static final int CONCURRENCY = 2;

        private final List<String> done = new CopyOnWriteArrayList<>();

        @Async
        @PharosListener(topics = "${topic}", group = "${group}", concurrency = "" + CONCURRENCY, maxRetries = "0")
        void on(String text, Acknowledgment acknowledgment) {
            done.add(text);
            acknowledgment.acknowledge();
        }

        List<String> done() {
            return done;
        }
    }

    @Test
    void backlogStaysAtTheBrokerAndRunsOnce() {
        List<String> backlog = IntStream.range(0, 100 * Jobs.CONCURRENCY)
                .mapToObj(Integer::toString)
                .toList();
        send(backlog.toArray(String[]::new));
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();

        application
                .withUserConfiguration(Asynchronous.class)
                .withBean("taskExecutor", Executor.class, () -> waiting::add)
                .withBean(Jobs.class)
                .run(context -> {
                    await().until(() -> waiting.size() >= 4 * Jobs.CONCURRENCY);
                    for (int i = 0; i < backlog.size(); i++) {
                        assertThat(waiting).hasSizeLessThanOrEqualTo(4 * Jobs.CONCURRENCY);
                        requireNonNull(waiting.poll(1, TimeUnit.MINUTES)).run();
                    }

                    assertThat(context.getBean(Jobs.class).done()).containsExactlyInAnyOrderElementsOf(backlog);
                });
    }

    /** It starts later than the job, so its dead letter shows that the job has waited for longer than the timeout. */
    static class Witness {
        @PharosListener(topics = "${topic}", group = "${group}-witness", maxRetries = "0", autoStartup = "false")
        void on(String text, Acknowledgment forgotten) {}
    }

    @Test
    void rejectionAndWaitInASharedExecutorAreNoFailures() {
        send("job");
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        AtomicInteger submissions = new AtomicInteger();
        Executor shared = task -> {
            if (submissions.incrementAndGet() == 1) {
                throw new RejectedExecutionException("the queue is full");
            }
            waiting.add(task);
        };

        application
                .withUserConfiguration(Asynchronous.class)
                .withBean("taskExecutor", Executor.class, () -> shared)
                .withBean(Jobs.class)
                .withBean(Witness.class)
                .withPropertyValues("pharos.listener.timeout=200ms")
                .run(context -> {
                    Runnable job = requireNonNull(waiting.poll(1, TimeUnit.MINUTES));
                    context.getBean(PharosListenerRegistry.class).start(group + "-witness");
                    assertThat(read("%DLQ%" + group + "-witness", 1)).hasSize(1);

                    assertThatThrownBy(() -> PHAROS.client().queues("%DLQ%" + group))
                            .isInstanceOf(TopicNotFoundException.class);
                    job.run();
                    assertThat(context.getBean(Jobs.class).done()).containsExactly("job");
                });
    }
}
