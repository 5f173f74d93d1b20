package io.pharos.bench.client;

import com.google.common.io.Closer;
import com.google.common.util.concurrent.Uninterruptibles;
import io.pharos.admin.PharosAdmin;
import io.pharos.bench.process.Machine;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.Subject;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Each turn is a new group that reads a backlog to its last message, which is alive in both topics. */
@Command(
        name = "expiry",
        description =
                "How fast a consumer passes expired messages, beside reading those of a topic without expiry. The warm-up is in rounds.")
public final class ExpiryBenchmark extends Benchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int BATCH = 32;

    @Option(names = "--messages", description = "of one backlog, with 100 bytes each")
    private int messages = 1_000_000;

    /** {@code deliveries} includes the last message. */
    private record Backlog(String label, String topic, int deliveries) implements Subject {}

    public ExpiryBenchmark() {
        super(2, "pull", "pop");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(messages > 0, "--messages must be at least 1");
        PharosSystem system = opened.register(new PharosSystem(pharos()));
        Backlog read = new Backlog("Read", "lasting", messages + 1);
        Backlog expired = new Backlog("Expired", "expiring", 1);
        try (PharosAdmin admin = PharosAdmin.connect(system.address());
                Producer producer = system.client().producer().start()) {
            admin.topics().create(read.topic, 1);
            admin.topics().create(expired.topic, 1, Map.of(TimeToLive.ATTRIBUTE, "1s"));
            for (Backlog backlog : List.of(read, expired)) {
                ProduceLoad.SMALL.run(system, List.of(backlog.topic), messages);
            }
            admin.topics().setAttributes(expired.topic, Map.of(TimeToLive.ATTRIBUTE, "1d"));
            producer.send(Message.of(read.topic, "last"));
            producer.send(Message.of(expired.topic, "last"));
        }
        Machine.pause(Duration.ofSeconds(2));
        runner.compare(
                workload,
                List.of(expired, read),
                WarmUp.rounds(warmUp, 0),
                (backlog, turn) -> drain(system, backlog, workload, backlog.topic + "-" + turn.index()));
    }

    private Map<String, Double> drain(PharosSystem system, Backlog backlog, String workload, String group)
            throws IOException {
        ConsumerBuilder builder =
                system.client().consumer(group).subscribe(backlog.topic).startFrom(StartPosition.EARLIEST);
        if (workload.equals("pop")) {
            builder.usePop(Duration.ofMinutes(1));
        }
        AtomicInteger deliveries = new AtomicInteger();
        CountDownLatch finished = new CountDownLatch(1);
        CostMeter meter = new CostMeter(List.of(system.broker().pid()));
        PushConsumer consumer = builder.listenToBatches(BATCH, batch -> {
            if (deliveries.addAndGet(batch.size()) >= backlog.deliveries) {
                finished.countDown();
            }
        });
        Map<String, Double> figures;
        try (consumer) {
            if (!Uninterruptibles.awaitUninterruptibly(finished, TIMEOUT)) {
                throw new IOException(backlog.topic + " has not delivered its last message");
            }
            figures = meter.stop(workload, messages);
        }
        if (deliveries.get() != backlog.deliveries) {
            throw new IOException(
                    backlog.topic + " has delivered " + deliveries + " messages instead of " + backlog.deliveries);
        }
        return figures;
    }
}
