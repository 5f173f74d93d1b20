package io.pharos.bench.client;

import com.google.common.io.Closer;
import com.google.common.util.concurrent.Uninterruptibles;
import io.pharos.admin.PharosAdmin;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.Subject;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.MessageListener;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The same listener runs against each build, so the figures differ only by what the broker does for a failure. */
@Command(
        name = "failures",
        description =
                "A broker's CPU time for each delivery, while every tenth message fails once. The warm-up is in rounds.")
public final class FailuresBenchmark extends Benchmark {
    private static final int FAILING_ONE_IN = 10;

    @Option(names = "--baseline", description = "the launcher of another Pharos build, which takes turns too")
    private @Nullable Path baseline;

    @Option(names = "--messages", description = "of one backlog")
    private int messages = 200_000;

    private record Build(String label, PharosSystem system) implements Subject {}

    public FailuresBenchmark() {
        super(3, "send_back", "backoff", "pop", "ordered");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(messages > 0, "--messages must be at least 1");
        List<Build> builds = new ArrayList<>();
        builds.add(new Build("Pharos", opened.register(new PharosSystem(pharos()))));
        if (baseline != null) {
            builds.add(new Build("Baseline", opened.register(new PharosSystem(root.resolve(baseline)))));
        }
        runner.compare(
                workload,
                builds,
                WarmUp.rounds(warmUp, 0),
                (build, turn) -> drain(build, workload, workload + "-" + turn.index()));
    }

    private Map<String, Double> drain(Build build, String workload, String name) throws IOException {
        fill(build.system, name);
        ConsumerBuilder builder =
                build.system.client().consumer(name).subscribe(name).recordFailureCause();
        if (workload.equals("backoff")) {
            try (PharosAdmin admin = PharosAdmin.connect(build.system.address())) {
                admin.groups().create(name, 5, Map.of(RetryBackoff.ATTRIBUTE, "1s"));
            }
        } else if (workload.equals("pop")) {
            builder.usePop(Duration.ofMinutes(1)).retryDelay(Duration.ofSeconds(1));
        } else {
            builder.retryDelayLevel(1).localRetryDelay(Duration.ofMillis(1));
        }
        CountDownLatch unfinished = new CountDownLatch(messages);
        AtomicInteger deliveries = new AtomicInteger();
        MessageListener listener = message -> {
            deliveries.incrementAndGet();
            if (message.retries() == 0 && message.queueOffset() % FAILING_ONE_IN == 0) {
                throw new IOException("the warehouse has not accepted " + message.messageId());
            }
            unfinished.countDown();
        };
        CostMeter meter = new CostMeter(List.of(build.system.broker().pid()));
        PushConsumer consumer = workload.equals("ordered") ? builder.listenInOrder(listener) : builder.listen(listener);
        try (consumer) {
            if (!Uninterruptibles.awaitUninterruptibly(unfinished, Duration.ofMinutes(5))) {
                throw new IOException(build.label + " has not delivered " + unfinished.getCount() + " messages");
            }
            return meter.stop(workload, deliveries.get());
        }
    }

    private void fill(PharosSystem system, String topic) throws IOException {
        system.createTopics(List.of(topic));
        try (Producer producer =
                system.client().producer().sendTimeout(Duration.ofMinutes(1)).start()) {
            IntStream.range(0, messages)
                    .mapToObj(i -> producer.sendAsync(Message.of(topic, "order " + i)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
