package io.pharos.app.admin.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.message.MessageTrace;
import io.pharos.admin.internal.message.MessageTracer;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares traces with what consumers have really received. {@code -Dseed=N} gives another run. */
class TraceModelTest {
    private static final String TOPIC = "shop%orders";
    private static final String PUSH = "shop%push";
    private static final String POP = "pop";
    private static final List<String> FILTERS = List.of("red", "blue", "red || blue", "*");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The actual state of a record in a group, and the events that a trace may give besides {@code unknown}. */
    private enum Fate {
        UNREAD("pending", "filtered_out"),
        HELD("held"),
        CONSUMED("consumed", "passed"),
        FILTERED("filtered_out", "passed"),
        SKIPPED("passed"),
        RETRYING("pending"),
        DEAD("dead");

        private final String events;

        Fate(String... events) {
            this.events = String.join("|", events) + "|unknown";
        }
    }

    /** A stored record. Its body is its queue offset. */
    private record Sent(String id, String tag, Map<String, Fate> fates) {}

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);
    private final List<Sent> sent = new ArrayList<>();
    private final List<AdminClient> members = new ArrayList<>();
    private OperatedCluster cluster;
    private List<BrokerClient> brokers;
    private BrokerClient home;
    private int pushOffset;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        home = cluster.startBroker("a");
        brokers = List.of(home, cluster.startBroker("b"));
        cluster.ok("topic create " + TOPIC + " -q 1");
        for (int i = 0; i < 2; i++) {
            members.add(new AdminClient(
                    new AdminConfig(List.of(cluster.addresses()), TIMEOUT, null, null), Clock.system()));
            subscribe(members.get(i), FILTERS.get(i));
        }
    }

    @AfterEach
    void stop() {
        members.forEach(AdminClient::close);
        cluster.close();
    }

    @Test
    void everyRecordHasItsRealStateOrNone() {
        Set<String> seen = new TreeSet<>();
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                        .requestTimeout(TIMEOUT)
                        .connect();
                PopConsumer popper = client.consumer(POP)
                        .subscribe(TOPIC)
                        .startFrom(StartPosition.EARLIEST)
                        .startPopping()) {
            for (int step = 1; step <= 240; step++) {
                int choice = random.nextInt(20);
                if (choice < 10) {
                    send();
                } else if (choice < 14) {
                    pull(members.get(random.nextInt(2)));
                } else if (choice < 18) {
                    pop(popper);
                } else if (choice == 18) {
                    subscribe(members.get(random.nextInt(2)), FILTERS.get(random.nextInt(FILTERS.size())));
                } else {
                    skip();
                }
                if (step % 30 == 0) {
                    await().untilAsserted(() -> compare(seen));
                }
            }
        }
        assertThat(seen).contains("consumed", "filtered_out", "passed", "pending", "held", "dead");
    }

    private void compare(Set<String> seen) {
        MessageTracer tracer = new MessageTracer(home.client(), null);
        for (String id : sent.stream().map(Sent::id).collect(Collectors.toSet())) {
            List<Sent> records =
                    sent.stream().filter(record -> record.id.equals(id)).toList();
            List<MessageTrace.Step> steps =
                    tracer.trace(TOPIC, id, random.nextBoolean()).value().get(0).steps();
            for (String group : List.of(PUSH, POP)) {
                List<String> states = steps.stream()
                        .filter(step -> step.time() == null && group.equals(step.group()))
                        .sorted(Comparator.comparing(MessageTrace.Step::broker))
                        .map(MessageTrace.Step::event)
                        .toList();
                String context = "seed " + seed + ", " + group + ", " + records + ", " + steps;
                assertThat(states)
                        .as(context)
                        .hasSizeBetween(records.size(), records.size() == 1 ? 1 : records.size() + 1);
                for (int i = 0; i < records.size(); i++) {
                    assertThat(states.get(i))
                            .as(context)
                            .matches(records.get(i).fates.getOrDefault(group, Fate.UNREAD).events);
                }
                seen.addAll(states);
            }
        }
    }

    private void subscribe(AdminClient member, String filter) {
        Membership membership = new Membership(
                PUSH,
                "CONSUME_PASSIVELY",
                "CLUSTERING",
                "CONSUME_FROM_FIRST_OFFSET",
                false,
                new TreeMap<>(Map.of(TOPIC, Subscription.toTags(TOPIC, filter, 1))));
        HeartBeatBody beat = new HeartBeatBody(
                "c" + members.indexOf(member), new TreeSet<>(), new TreeMap<>(Map.of(PUSH, membership)), 0, false);
        brokers.forEach(broker -> member.call(broker.ref().address(), HeartBeat.of(beat)));
    }

    /** Some messages are sent again with another tag, and some were forwarded from another topic's retries. */
    private void send() {
        String id = sent.size() > 2 && random.nextInt(4) == 0
                ? sent.get(sent.size() - 1 - random.nextInt(3)).id
                : "M" + sent.size();
        String tag = random.nextBoolean() ? "red" : "blue";
        List<String> properties = new ArrayList<>(List.of("UNIQ_KEY=" + id, "KEYS=" + id, "TAGS=" + tag));
        if (random.nextInt(4) == 0) {
            properties.addAll(List.of("RETRY_TOPIC=other", "ORIGIN_MESSAGE_ID=7F00000100002A9F0000000000000000"));
        }
        Messages.send(home, TOPIC, Integer.toString(sent.size()), properties.toArray(String[]::new));
        sent.add(new Sent(id, tag, new HashMap<>()));
    }

    private void pull(AdminClient member) {
        Command response = member.call(
                home.ref().address(),
                new PullMessage(false, PUSH, TOPIC, 0, pushOffset, 3, 0, 0, 0, null, 1, "TAG", null),
                ResponseCode.PULL_NOT_FOUND,
                ResponseCode.PULL_RETRY_IMMEDIATELY);
        moveTo(Integer.parseInt(response.ext().get("nextBeginOffset")), Fate.FILTERED);
        ByteBuffer body = response.body();
        for (int at = body.position(); at < body.limit(); at += body.getInt(at)) {
            MessageRecord record = MessageRecord.at(body, at, body.limit());
            sent.get((int) record.queueOffset()).fates.put(PUSH, process(record));
        }
    }

    private Fate process(MessageRecord record) {
        int choice = random.nextInt(6);
        if (choice < 2) {
            home.call(new SendBack(record.physicalOffset(), PUSH, choice == 0 ? -1 : 18, null, null, false, 16));
            return choice == 0 ? Fate.DEAD : Fate.RETRYING;
        }
        if (choice > 2) {
            return Fate.CONSUMED;
        }
        // Apache RocketMQ's orderly consumer sends a copy to any broker, and names the topic without its namespace.
        Map<String, String> properties = MessageProperties.parse(record.properties());
        properties.put(MessageProperties.RETRY_TOPIC, "orders");
        properties.putIfAbsent(MessageProperties.ORIGIN_ID, properties.get(MessageProperties.UNIQUE_KEY));
        brokers.get(random.nextInt(2))
                .call(new SendMessage(
                        SendMessage.Form.SHORT,
                        "inner",
                        "%RETRY%" + PUSH,
                        "TBW102",
                        1,
                        0,
                        0,
                        2,
                        0,
                        MessageProperties.format(properties),
                        3,
                        false,
                        2,
                        false,
                        record.body()));
        return Fate.DEAD;
    }

    private void skip() {
        moveTo(Math.min(sent.size(), pushOffset + 2), Fate.SKIPPED);
    }

    private void moveTo(int offset, Fate passed) {
        sent.subList(pushOffset, offset).forEach(record -> record.fates.put(PUSH, passed));
        pushOffset = offset;
        home.call(new UpdateConsumerOffset(PUSH, TOPIC, 0, offset));
    }

    private void pop(PopConsumer popper) {
        if (sent.stream().allMatch(record -> record.fates.containsKey(POP))) {
            return;
        }
        for (PoppedMessage popped : popper.receive(2, Duration.ofHours(1), TIMEOUT)) {
            boolean isAcknowledged = random.nextInt(4) > 0;
            if (isAcknowledged) {
                popper.ack(popped);
            }
            sent.get(Integer.parseInt(popped.message().text()))
                    .fates
                    .put(POP, isAcknowledged ? Fate.CONSUMED : Fate.HELD);
        }
    }
}
