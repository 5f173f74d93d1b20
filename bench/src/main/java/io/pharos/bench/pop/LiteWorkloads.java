package io.pharos.bench.pop;

import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The cost of many lite topics, over remoting. */
public final class LiteWorkloads {
    static final String TOPIC = "Lite";
    static final String GROUP = "lite";

    /** What Apache RocketMQ needs for many lite topics. */
    static final Map<String, String> APACHE_SETTINGS =
            Map.of("enableLmq", "true", "enableMultiDispatch", "true", "storeType", "defaultRocksDB");

    private static final int QUEUES = 8;
    private static final int ROUND = 256;
    private static final int BODY_BYTES = 64;

    private final Broker broker;
    private final Function<Request, CompletableFuture<Command>> call;

    /** {@code call} fails unless the response is a success or an empty pop. */
    LiteWorkloads(Broker broker, Function<Request, CompletableFuture<Command>> call) {
        this.broker = broker;
        this.call = call;
    }

    /** As long as a UUID. */
    static String name(int number) {
        return new UUID(number * 0x9E3779B97F4A7C15L, number).toString();
    }

    public static Request createTopic() {
        return new CreateTopic(
                new TopicConfig(TOPIC, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", Map.of("+message.type", "LITE")),
                "TBW102",
                null);
    }

    void create(boolean wildcard) {
        call.apply(createTopic()).join();
        String json = """
                {"groupName": "%s", "attributes": {"+lite.bind.topic": "%s"%s}}""".formatted(GROUP, TOPIC, wildcard ? ", \"+lite.sub.wildcard\": \"true\"" : "");
        call.apply(new CreateGroup(GroupConfig.decode(StandardCharsets.UTF_8.encode(json))))
                .join();
    }

    /** Creates and consumes the names, measures messages to random ones, kills the broker, and checks that it has them all. */
    void manyNames(int names, Runner runner, WarmUp warmUp) throws IOException {
        create(true);
        for (int first = 0; first < names; first += ROUND) {
            round(IntStream.range(first, Math.min(names, first + ROUND)));
        }
        String workload = names + " lite topics";
        runner.measure(workload, broker, warmUp, turn -> {
            ProcessCost before = ProcessCost.of(broker.server().pid());
            long messages = roundsFor(names, turn.seconds());
            long cpuNanos = ProcessCost.of(broker.server().pid()).since(before).workNanos();
            return Map.of("server CPU us/message", cpuNanos / 1e3 / messages);
        });
        double residentMib = ProcessCost.residentKib(broker.server().pid()) / 1024.0;
        broker.crash(Server.StartupProbe.ANY);
        ListLiteTopics.Listing kept = ListLiteTopics.Listing.decode(
                call.apply(new ListLiteTopics(TOPIC, "", 0)).join().body());
        if (kept.total() != names || kept.groups().get(0).lag() != 0) {
            throw new IOException("after the restart, the broker has " + kept);
        }
        runner.record(workload, broker, Map.of("resident MiB", residentMib));
        runner.record(workload, broker, broker.server().startFigures());
    }

    private long roundsFor(int names, int seconds) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long messages = 0;
        for (; System.nanoTime() < end; messages += ROUND) {
            round(ThreadLocalRandom.current().ints(ROUND, 0, names));
        }
        return messages;
    }

    /** Sends a message to each name, then receives and acknowledges them all. */
    private void round(IntStream names) {
        List<CompletableFuture<Command>> pending =
                names.mapToObj(this::send).collect(Collectors.toCollection(ArrayList::new));
        pending.forEach(CompletableFuture::join);
        for (int left = pending.size(); left > 0; ) {
            Command response = call.apply(new PopLiteMessage(
                            "bench",
                            GROUP,
                            TOPIC,
                            PopMessage.MAX_MESSAGES,
                            PopMessage.MAX_MESSAGES,
                            600_000,
                            30_000,
                            0,
                            null,
                            false))
                    .join();
            if (response.code() != 0) {
                throw new IllegalStateException(left + " messages were not delivered");
            }
            PopLiteMessage.Answer answer = PopLiteMessage.Answer.from(response.ext());
            for (MessageRecord record : Records.of(response.body())) {
                pending.add(call.apply(answer.ack(GROUP, record, "broker-a")));
                left--;
            }
        }
        pending.forEach(CompletableFuture::join);
    }

    private CompletableFuture<Command> send(int number) {
        return call.apply(sendRequest(number));
    }

    /** A message to the lite topic with a number. */
    public static Request sendRequest(int number) {
        String properties = MessageProperties.format(Map.of(LiteTopics.PROPERTY, name(number)));
        return new SendMessage(
                SendMessage.Form.SHORT,
                "bench",
                TOPIC,
                "TBW102",
                QUEUES,
                number % QUEUES,
                0,
                1,
                0,
                properties,
                0,
                false,
                null,
                false,
                ByteBuffer.allocate(BODY_BYTES));
    }
}
