package io.pharos.bench.pop;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Pop over remoting, with the same requests for both brokers. */
final class PopWorkloads implements Closeable {
    private static final String TOPIC = "Popped";
    private static final int QUEUES = 8;
    private static final int BACKLOG = 64_000;
    private static final int CONSUMERS = 8;
    private static final int SENDS_IN_FLIGHT = 64;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Broker broker;
    private final EventLoop timer = new EventLoop("bench");
    private final RemotingClient client;
    private int groups;

    PopWorkloads(Broker broker) throws IOException {
        this.broker = broker;
        client = new RemotingClient("bench", RemotingClientConfig.DEFAULT, Clock.system(), timer);
    }

    private void createTopic(String topic) {
        TopicConfig config = new TopicConfig(topic, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", Map.of());
        checked(new CreateTopic(config, "TBW102", null)).join();
    }

    LiteWorkloads lite() {
        return new LiteWorkloads(broker, this::checked);
    }

    /** Stores the backlog for {@link #popAndAck}. */
    void storeBacklog() {
        fill(BACKLOG, 1_024);
    }

    /** One group after another works through the same backlog, with one request for each acknowledgement. */
    Map<String, Double> popAndAck(int seconds) {
        ProcessCost before = ProcessCost.of(broker.server().pid());
        long began = System.nanoTime();
        long messages = consumeFor(seconds);
        double elapsed = (System.nanoTime() - began) / 1e9;
        long cpuNanos = ProcessCost.of(broker.server().pid()).since(before).workNanos();
        return Map.of(
                "pop and ack: messages/s",
                messages / elapsed,
                "pop and ack: CPU us/message",
                cpuNanos / 1e3 / messages);
    }

    /** Holds messages, kills the broker, and checks that it still knows the receipts. */
    Map<String, Double> unacknowledged(int count) throws IOException {
        fill(count, 16);
        List<AckMessage> sample = new ArrayList<>();
        for (int held = 0; held < count; ) {
            List<AckMessage> popped = pop("holding").join();
            sample.add(popped.get(0));
            held += popped.size();
        }
        double residentMib = ProcessCost.residentKib(broker.server().pid()) / 1024.0;
        broker.crash(Server.StartupProbe.ANY);
        if (!pop("holding").join().isEmpty()) {
            throw new IOException("a held message was delivered again after the restart");
        }
        sample.forEach(ack -> checked(ack).join());
        return Map.of(
                count + " unacknowledged, default heap: resident MiB",
                residentMib,
                count + " unacknowledged: restart after kill, ms",
                broker.server().startNanos() / 1e6);
    }

    private void fill(int messages, int bodyBytes) {
        createTopic(TOPIC);
        ByteBuffer body = ByteBuffer.allocate(bodyBytes);
        Deque<CompletableFuture<Command>> sending = new ArrayDeque<>();
        for (int i = 0; i < messages; i++) {
            sending.add(checked(new SendMessage(
                    SendMessage.Form.SHORT,
                    "bench",
                    TOPIC,
                    "TBW102",
                    QUEUES,
                    i % QUEUES,
                    0,
                    1,
                    0,
                    "",
                    0,
                    false,
                    null,
                    false,
                    body.duplicate())));
            if (sending.size() == SENDS_IN_FLIGHT) {
                sending.remove().join();
            }
        }
        sending.forEach(CompletableFuture::join);
    }

    private long consumeFor(int seconds) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long messages = 0;
        while (System.nanoTime() < end) {
            String group = "group" + groups++;
            checked(new CreateGroup(GroupConfig.of(group))).join();
            AtomicInteger acknowledged = new AtomicInteger();
            IntStream.range(0, CONSUMERS)
                    .mapToObj(consumer -> CompletableFuture.runAsync(
                            () -> consume(group, acknowledged, end), task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            messages += acknowledged.get();
        }
        return messages;
    }

    private void consume(String group, AtomicInteger acknowledged, long endNanos) {
        while (acknowledged.get() < BACKLOG && System.nanoTime() < endNanos) {
            List<AckMessage> popped = pop(group).join();
            CompletableFuture.allOf(popped.stream().map(this::checked).toArray(CompletableFuture<?>[]::new))
                    .join();
            acknowledged.addAndGet(popped.size());
        }
    }

    private CompletableFuture<List<AckMessage>> pop(String group) {
        PopMessage request = new PopMessage(
                group,
                TOPIC,
                -1,
                PopMessage.MAX_MESSAGES,
                600_000,
                0,
                System.currentTimeMillis() + 60_000,
                true,
                "TAG",
                "*",
                false,
                null);
        return checked(request).thenApply(response -> {
            PopMessage.Answer answer = PopMessage.Answer.from(response.ext());
            return Records.of(response.body()).stream()
                    .map(record -> AckMessage.of(group, TOPIC, answer.receipt(record, "broker-a")))
                    .toList();
        });
    }

    private CompletableFuture<Command> checked(Request request) {
        return client.call("127.0.0.1:" + broker.port(), request, TIMEOUT).thenApply(response -> {
            if (response.code() != 0 && response.code() != PopCodes.POLLING_TIMEOUT) {
                throw new IllegalStateException(request.spec().name() + " failed: " + response.remark());
            }
            return response;
        });
    }

    @Override
    public void close() {
        client.close();
        timer.close();
    }
}
