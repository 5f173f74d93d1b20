package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.peer.LiteClient;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Soak;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** Lite topics with Apache RocketMQ's gRPC client for Java: a push consumer, and in soak runs a simple consumer too. */
final class LiteLoad extends SteppedLoad {
    private static final String TOPIC = "lite";
    private static final String PUSH = "lite-push";
    private static final String SIMPLE = "lite-simple";
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
    private static final List<String> GROUPS = Soak.isRunning() ? List.of(PUSH, SIMPLE) : List.of(PUSH);
    private static final long INVISIBLE_MILLIS = 5_000;

    private final LiteClient lite;

    /** The acknowledged messages in the order of their sends, as {@code name|body}. */
    private final List<String> sent = new CopyOnWriteArrayList<>();

    private final List<String> received = new CopyOnWriteArrayList<>();

    LiteLoad(Clients clients) {
        super(Duration.ofMillis(200));
        lite = clients.grpc.lite();
        Inspector.eventually("the parent and its groups").untilAsserted(() -> {
            BrokerClient master = clients.cluster.client(clients.cluster.awaitRepaired());
            master.putTopic(new TopicConfig(TOPIC, 2, 2, 6, 0, false, "SINGLE_TAG", Map.of("message.type", "LITE")));
            GROUPS.forEach(group -> master.call(
                    new CreateGroup(GroupConfig.decode(StandardCharsets.UTF_8.encode("""
                    {"groupName": "%s", "attributes": {"+lite.bind.topic": "%s"}}""".formatted(group, TOPIC))))));
        });
        Inspector.eventually("the lite push consumer").untilAsserted(() -> lite.push(PUSH, PUSH, TOPIC));
        if (GROUPS.contains(SIMPLE)) {
            Inspector.eventually("the lite simple consumer").untilAsserted(() -> lite.simple(SIMPLE, SIMPLE, TOPIC));
        }
        Inspector.eventually("the lite subscriptions")
                .untilAsserted(() -> GROUPS.forEach(consumer -> NAMES.forEach(name -> lite.subscribe(consumer, name))));
    }

    @Override
    void step(long number) {
        String name = NAMES.get((int) (number % NAMES.size()));
        lite.send(TOPIC, name, Long.toString(number));
        sent.add(name + "|" + number);
        receive();
    }

    private void receive() {
        if (GROUPS.contains(SIMPLE)) {
            received.addAll(lite.receive(SIMPLE, INVISIBLE_MILLIS));
        }
    }

    @Override
    public void assertDelivered() {
        assertInOrder(lite.pushed(PUSH));
        if (GROUPS.contains(SIMPLE)) {
            receive();
            assertInOrder(received);
        }
    }

    /** A send with an unknown outcome may arrive late, so only first deliveries of acknowledged sends are compared. */
    private void assertInOrder(List<String> deliveries) {
        List<String> first = deliveries.stream()
                .map(text -> text.substring(0, text.lastIndexOf('|')))
                .distinct()
                .filter(Set.copyOf(sent)::contains)
                .toList();
        for (String name : NAMES) {
            assertThat(first.stream().filter(text -> text.startsWith(name)))
                    .containsExactlyElementsOf(
                            sent.stream().filter(text -> text.startsWith(name)).toList());
        }
    }

    /** A replica's own names, and the lag, leases and subscriptions of its groups. */
    static Map<String, Object> read(BrokerClient broker) {
        ListLiteTopics.Listing listing =
                broker.read(new ListLiteTopics(TOPIC, "", NAMES.size()), ListLiteTopics.Listing::decode);
        Map<String, Object> state = new HashMap<>();
        listing.groups().forEach(group -> state.put(group.group(), group));
        listing.names().forEach(name -> state.put(name.name(), name));
        return state;
    }
}
