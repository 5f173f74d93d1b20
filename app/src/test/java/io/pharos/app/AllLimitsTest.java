package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker on the default heap reaches all its limits at once, keeps serving, and restarts. */
@Tag(Tags.INTEGRATION)
class AllLimitsTest {
    private static final String TOPIC = "orders";
    private static final String BATCH_TOPIC = "events";
    private static final int QUEUES = 1_000;
    private static final int LEASED = 3_200;

    private final String address = "127.0.0.1:" + TestPorts.reserve();
    private final EventLoop timer = new EventLoop("test-timer");
    private final List<RemotingClient> clients = new ArrayList<>();
    private RemotingClient client;

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        clients.forEach(RemotingClient::close);
        timer.close();
    }

    private RemotingClient connect() throws IOException {
        RemotingClient added = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);
        clients.add(added);
        return added;
    }

    @Test
    void brokerLivesAndRestartsWithEveryTableFull() throws Exception {
        client = connect();
        try (ServerProcess broker = start()) {
            assertThat(call(new CreateTopic(topic(TOPIC, QUEUES), "", null))
                            .join()
                            .code())
                    .isZero();
            assertThat(all(LEASED, n -> send(n % 4, Map.of()))).isNull();
            TopicConfig batched = topic(BATCH_TOPIC, 1).withAttributes(Map.of("+queue.type", "BatchCQ"));
            assertThat(all(1, n -> new CreateTopic(batched, "", null))).isNull();
            Map<String, String> refusals = fill(tables());

            assertThat(refusals.remove("pulls")).contains("too many long polls");
            assertThat(refusals.values()).as("%s", refusals).allMatch(remark -> remark.contains("memory budget"));
            assertThat(call(send(0, Map.of())).join().code()).isZero();
            sendAndReadCompressedBatches();
            broker.kill();
        }
        // The first start replays the log, and the second reads full snapshots.
        for (int start = 0; start < 2; start++) {
            try (ServerProcess broker = start()) {
                // Topics use the budget that the clients left. Without the restored tables, they would reach their own
                // limit first.
                int first = 1_000 * (start + 1);
                assertThat(fill(Map.of("topics", round -> all(1, n -> new CreateTopics(topics(first + round)))))
                                .get("topics"))
                        .contains("memory budget");
                assertThat(call(send(0, Map.of())).join().code()).isZero();
                assertThat(broker.stop()).isEqualTo(ServerProcess.ENDED_BY_SIGTERM);
            }
        }
    }

    /** Decompressed, they would fill what the tables have left of the heap. */
    private void sendAndReadCompressedBatches() {
        CompressedBatches batches = new CompressedBatches();
        assertThat(all(40, n -> batches.next(BATCH_TOPIC, 0, 40, 100_000))).isNull();
        assertThat(all(
                        40,
                        n -> new PullMessage(
                                false,
                                group(0, 0),
                                BATCH_TOPIC,
                                0,
                                n * 40L,
                                32,
                                PullMessage.SUBSCRIPTION,
                                0,
                                0,
                                "*",
                                0,
                                "TAG",
                                null)))
                .isNull();
    }

    private ServerProcess start() throws IOException {
        ServerProcess broker = ServerProcess.broker(address, directory);
        broker.untilReady();
        broker.discardOutput();
        return broker;
    }

    /** Each adds about a MiB to its table for a round's number, and returns a refusal or null. */
    private Map<String, IntFunction<String>> tables() throws IOException {
        RemotingClient member = connect();
        List<RemotingClient> pollers = List.of(connect(), connect(), connect(), connect());
        Map<String, IntFunction<String>> tables = new LinkedHashMap<>();
        tables.put(
                "groups",
                round -> all(
                        1,
                        n -> new CreateGroups(IntStream.range(0, 1_000)
                                .mapToObj(i -> GroupConfig.of(group(round, i)))
                                .toList())));
        tables.put("topics", round -> all(1, n -> new CreateTopics(topics(round))));
        tables.put(
                "offsets",
                round -> all(
                        4 * QUEUES,
                        n -> new UpdateConsumerOffset(group(0, round * 4 + n / QUEUES), TOPIC, n % QUEUES, 0)));
        tables.put(
                "transactions",
                round -> all(
                        2_000,
                        n -> send(
                                0,
                                Map.of(
                                        "TRAN_MSG",
                                        "true",
                                        "PGROUP",
                                        "p",
                                        "UNIQ_KEY",
                                        "%016d%016d".formatted(round, n)))));
        tables.put(
                "pop",
                round -> all(
                        2 * LEASED / 32,
                        n -> new PopMessage(
                                group(1, round * 2 + n % 2),
                                TOPIC,
                                -1,
                                32,
                                3_600_000,
                                0,
                                0,
                                true,
                                null,
                                null,
                                false,
                                null)));
        tables.put(
                "locks",
                round -> all(
                        3,
                        n -> new LockQueues(
                                false,
                                group(2, round * 3 + n),
                                "c",
                                IntStream.range(0, QUEUES)
                                        .mapToObj(id -> new MessageQueue(TOPIC, "broker-a", id))
                                        .collect(Collectors.toCollection(TreeSet::new)),
                                false)));
        tables.put(
                "heartbeats",
                round -> refusalOf(member.call(address, heartbeat(round), Duration.ofMinutes(1))
                        .join()));
        tables.put("pulls", round -> hold(pollers.get(round % pollers.size())));
        return tables;
    }

    /** Grows all tables in turn until each is refused, and returns the refusals. */
    private static Map<String, String> fill(Map<String, IntFunction<String>> tables) {
        Map<String, String> refusals = new TreeMap<>();
        Set<String> open = new LinkedHashSet<>(tables.keySet());
        for (int round = 0; !open.isEmpty(); round++) {
            assertThat(round).as("still accepted: %s", open).isLessThan(200);
            for (String table : List.copyOf(open)) {
                String refusal = tables.get(table).apply(round);
                if (refusal != null) {
                    open.remove(table);
                    refusals.put(table, refusal);
                }
            }
        }
        return refusals;
    }

    private String hold(RemotingClient poller) {
        PullMessage pull = new PullMessage(
                false,
                group(0, 0),
                TOPIC,
                QUEUES - 1,
                0,
                32,
                PullMessage.SUBSCRIPTION | PullMessage.SUSPEND,
                0,
                120_000,
                "t".repeat(1_280),
                0,
                "TAG",
                null);
        List<CompletableFuture<Command>> held = IntStream.range(0, 150)
                .mapToObj(n -> poller.call(address, pull, Duration.ofMinutes(3)))
                .toList();
        // Responses on a connection keep their order, so a refusal precedes this one.
        poller.call(address, new GetMaxOffset(TOPIC, 0, true), Duration.ofMinutes(1))
                .join();
        return held.stream()
                .filter(CompletableFuture::isDone)
                .map(response -> refusalOf(response.join()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static HeartBeat heartbeat(int round) {
        SortedMap<String, Membership> groups = new TreeMap<>();
        for (int group = 0; group <= round; group++) {
            SortedMap<String, Subscription> subscriptions = new TreeMap<>();
            for (int i = 0; i < 1_000; i++) {
                subscriptions.put("t" + i, Subscription.toTags("t" + i, "*", 1));
            }
            groups.put(
                    group(0, group),
                    new Membership(
                            group(0, group),
                            "CONSUME_PASSIVELY",
                            "CLUSTERING",
                            "CONSUME_FROM_LAST_OFFSET",
                            false,
                            subscriptions));
        }
        return HeartBeat.of(new HeartBeatBody("client", new TreeSet<>(), groups, 0, false));
    }

    private static String group(int round, int number) {
        return "group-%04d-%04d".formatted(round, number);
    }

    private static List<TopicConfig> topics(int round) {
        return IntStream.range(0, 1_500)
                .mapToObj(i -> topic("t".repeat(48) + "%08d%08d".formatted(round, i), 8))
                .toList();
    }

    private static TopicConfig topic(String name, int queues) {
        return new TopicConfig(name, queues, queues, 6, 0, false, "SINGLE_TAG", Map.of());
    }

    /** Sends requests, 200 at a time, and returns the first refusal or null. */
    private String all(int count, IntFunction<Request> requests) {
        for (int from = 0; from < count; from += 200) {
            List<CompletableFuture<Command>> responses = IntStream.range(from, Math.min(count, from + 200))
                    .mapToObj(requests)
                    .map(this::call)
                    .toList();
            List<String> refusals = responses.stream()
                    .map(response -> refusalOf(response.join()))
                    .filter(Objects::nonNull)
                    .toList();
            if (!refusals.isEmpty()) {
                return refusals.get(0);
            }
        }
        return null;
    }

    private static String refusalOf(Command response) {
        boolean accepted = List.of(
                        ResponseCode.SUCCESS,
                        ResponseCode.PULL_NOT_FOUND,
                        ResponseCode.PULL_RETRY_IMMEDIATELY,
                        PopCodes.POLLING_TIMEOUT)
                .contains(response.code());
        return accepted ? null : String.valueOf(response.remark());
    }

    private CompletableFuture<Command> call(Request request) {
        return client.call(address, request, Duration.ofMinutes(2));
    }

    private static SendMessage send(int queueId, Map<String, String> properties) {
        return new SendMessage(
                SendMessage.Form.SHORT,
                "p",
                TOPIC,
                "TBW102",
                1,
                queueId,
                0,
                1,
                0,
                MessageProperties.format(properties),
                0,
                false,
                null,
                false,
                ByteBuffer.allocate(1));
    }
}
