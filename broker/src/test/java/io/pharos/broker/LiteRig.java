package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The requests of one lite group and its parent, over remoting. */
record LiteRig(BrokerRig rig) {
    static final String TOPIC = "Chats";
    static final String GROUP = "chatters";

    /** A message, as its body followed by an exclamation mark for each retry. */
    record Received(String text, AckMessage ack) {}

    Command ok(Broker broker, Request request) throws Exception {
        Command response = rig.ask(broker, request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    static CreateTopic parent(Map<String, String> attributes) {
        Map<String, String> all = new HashMap<>(attributes);
        all.put("+message.type", "LITE");
        return new CreateTopic(new TopicConfig(TOPIC, 1, 1, 6, 0, false, "SINGLE_TAG", all), "TBW102", null);
    }

    static CreateGroup group() {
        String json = """
                {"groupName": "%s", "attributes": {"+lite.bind.topic": "%s"}}""".formatted(GROUP, TOPIC);
        return new CreateGroup(GroupConfig.decode(StandardCharsets.UTF_8.encode(json)));
    }

    static ChangeLiteSubscriptions subscribe(String... names) {
        return new ChangeLiteSubscriptions(List.of(new LiteSubscription(
                LiteSubscription.Action.PARTIAL_ADD, "client", GROUP, TOPIC, List.of(names), null)));
    }

    static PopLiteMessage pop(int max, long invisibleMillis) {
        return new PopLiteMessage("client", GROUP, TOPIC, max, max, invisibleMillis, 0, 0, null, false);
    }

    /** The first letter of a body is its lite topic, and the body is its unique key. */
    void send(Broker broker, String... bodies) throws Exception {
        for (String body : bodies) {
            Command response = rig.send(
                    broker,
                    TOPIC,
                    body,
                    MessageProperties.format(
                            Map.of(LiteTopics.PROPERTY, body.substring(0, 1), MessageProperties.UNIQUE_KEY, body)));
            assertThat(response.code()).as(response.remark()).isZero();
        }
    }

    List<Received> receive(Broker broker, int max, long invisibleMillis) throws Exception {
        Command response = rig.ask(broker, pop(max, invisibleMillis));
        assertThat(response.code()).as(response.remark()).isIn(0, PopCodes.POLLING_TIMEOUT);
        return Records.of(response.body()).stream()
                .map(record -> new Received(
                        MessagingFixture.body(record) + "!".repeat(record.reconsumeTimes()),
                        PopLiteMessage.Answer.from(response.ext()).ack(GROUP, record, "b")))
                .toList();
    }

    /** Receives and acknowledges. */
    List<String> consume(Broker broker) throws Exception {
        List<Received> messages = receive(broker, 32, 600_000);
        for (Received message : messages) {
            ok(broker, message.ack);
        }
        return messages.stream().map(Received::text).toList();
    }

    ListLiteTopics.Listing list(Broker broker) throws Exception {
        return ListLiteTopics.Listing.decode(
                ok(broker, new ListLiteTopics(TOPIC, "", 100)).body());
    }
}
