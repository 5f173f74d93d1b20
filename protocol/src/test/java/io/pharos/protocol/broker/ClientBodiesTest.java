package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.RequestFailed;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The bytes of the bodies about clients, as Apache RocketMQ 5.5.0 writes them, and their size limits. */
class ClientBodiesTest {
    private static final Subscription TAGS = Subscription.toTags("T", "a||b", 5);
    private static final String TAGS_JSON =
            "{\"classFilterMode\":false,\"codeSet\":[97,98],\"expressionType\":\"TAG\",\"subString\":\"a||b\","
                    + "\"subVersion\":5,\"tagsSet\":[\"a\",\"b\"],\"topic\":\"T\"}";
    private static final String CONNECTION_JSON =
            "{\"clientAddr\":\"1.2.3.4:5\",\"clientId\":\"c\",\"language\":\"JAVA\",\"version\":513}";
    private static final ClientConnection CONNECTION = new ClientConnection("c", "1.2.3.4:5", "JAVA", 513);

    private static HeartBeatBody heartBeat(int fingerprint, boolean without) {
        Membership member = new Membership(
                "CG",
                "CONSUME_PASSIVELY",
                "CLUSTERING",
                "CONSUME_FROM_LAST_OFFSET",
                false,
                new TreeMap<>(Map.of("T", TAGS)));
        return new HeartBeatBody(
                "1.2.3.4@x", new TreeSet<>(Set.of("PG")), new TreeMap<>(Map.of("CG", member)), fingerprint, without);
    }

    @Test
    void heartBeats() {
        for (int fingerprint : new int[] {0, -7}) {
            HeartBeatBody body = heartBeat(fingerprint, fingerprint != 0);

            assertThat(text(body.encode()))
                    .isEqualTo("{\"clientID\":\"1.2.3.4@x\",\"consumerDataSet\":[{\"consumeFromWhere\":"
                            + "\"CONSUME_FROM_LAST_OFFSET\",\"consumeType\":\"CONSUME_PASSIVELY\",\"groupName\":\"CG\","
                            + "\"messageModel\":\"CLUSTERING\",\"subscriptionDataSet\":[" + TAGS_JSON
                            + "],\"unitMode\":false}],\"heartbeatFingerprint\":" + fingerprint
                            + ",\"producerDataSet\":[{\"groupName\":\"PG\"}],\"withoutSub\":" + (fingerprint != 0)
                            + "}");
            assertThat(HeartBeatBody.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
            assertThat(body.leavesSubscriptionsOut()).isEqualTo(fingerprint != 0);
        }
        assertThat(heartBeat(0, true).leavesSubscriptionsOut()).isFalse();
    }

    @Test
    void heartBeatResponses() {
        assertThat(new HeartBeat.Answer(true, false).toExt().toString())
                .isEqualTo("{IS_SUPPORT_HEART_BEAT_V2=true, IS_SUB_CHANGE=false}");
    }

    @Test
    void locks() {
        LockQueues body = new LockQueues(false, "g", "c", new TreeSet<>(Set.of(new MessageQueue("T", "b", 1))), false);

        assertThat(text(body.body().array()))
                .isEqualTo("{\"clientId\":\"c\",\"consumerGroup\":\"g\",\"mqSet\":[{\"brokerName\":\"b\",\"queueId\":1,"
                        + "\"topic\":\"T\"}],\"onlyThisBroker\":false}");
        LockQueues.Answer response = new LockQueues.Answer(body.queues());
        assertThat(text(response.encode()))
                .isEqualTo("{\"lockOKMQSet\":[{\"brokerName\":\"b\",\"queueId\":1,\"topic\":\"T\"}]}");
        assertThat(LockQueues.Answer.decode(ByteBuffer.wrap(response.encode()))).isEqualTo(response);
        assertThat(text(new LockQueues.Answer(new TreeSet<>()).encode())).isEqualTo("{\"lockOKMQSet\":[]}");
    }

    @Test
    void clientConfigChecks() {
        assertThat(text(new CheckClientConfig("c", "g", "n", TAGS).body().array()))
                .isEqualTo("{\"clientId\":\"c\",\"group\":\"g\",\"namespace\":\"n\",\"subscriptionData\":" + TAGS_JSON
                        + "}");
    }

    @Test
    void consumerLists() {
        GetConsumerListByGroup.Answer body = new GetConsumerListByGroup.Answer(List.of("a", "b"));

        assertThat(text(body.encode())).isEqualTo("{\"consumerIdList\":[\"a\",\"b\"]}");
        assertThat(GetConsumerListByGroup.Answer.decode(ByteBuffer.wrap(body.encode())))
                .isEqualTo(body);
    }

    @Test
    void consumerConnections() {
        ConsumerConnections body = new ConsumerConnections(
                List.of(CONNECTION),
                new TreeMap<>(Map.of("T", TAGS)),
                "CONSUME_ACTIVELY",
                "BROADCASTING",
                "CONSUME_FROM_FIRST_OFFSET",
                List.of());
        assertThat(text(body.encode()))
                .isEqualTo("{\"connectionSet\":[" + CONNECTION_JSON
                        + "],\"consumeFromWhere\":\"CONSUME_FROM_FIRST_OFFSET\",\"consumeType\":\"CONSUME_ACTIVELY\","
                        + "\"messageModel\":\"BROADCASTING\",\"subscriptionTable\":{\"T\":" + TAGS_JSON + "}}");
        assertThat(ConsumerConnections.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);

        ConsumerConnections bare =
                new ConsumerConnections(List.of(), new TreeMap<>(), null, null, null, List.of("odd"));
        assertThat(text(bare.encode()))
                .isEqualTo("{\"connectionSet\":[],\"findings\":[\"odd\"],\"subscriptionTable\":{}}");
        assertThat(ConsumerConnections.decode(ByteBuffer.wrap(bare.encode()))).isEqualTo(bare);
    }

    @Test
    void producerConnections() {
        GetProducerConnectionList.Answer odd =
                new GetProducerConnectionList.Answer(List.of(CONNECTION), List.of("odd"));
        assertThat(text(odd.encode()))
                .isEqualTo("{\"connectionSet\":[" + CONNECTION_JSON + "],\"findings\":[\"odd\"]}");
        GetProducerConnectionList.Answer body = new GetProducerConnectionList.Answer(List.of(CONNECTION), List.of());
        assertThat(text(body.encode())).isEqualTo("{\"connectionSet\":[" + CONNECTION_JSON + "]}");

        GetAllProducerInfo.Answer all = new GetAllProducerInfo.Answer(new TreeMap<>(
                Map.of("PG", List.of(new GetAllProducerInfo.Producer("c", "/1.2.3.4:5", "JAVA", 513, 99)))));
        assertThat(text(all.encode()))
                .isEqualTo("{\"data\":{\"PG\":[{\"clientId\":\"c\",\"language\":\"JAVA\",\"lastUpdateTimestamp\":99,"
                        + "\"remoteIP\":\"/1.2.3.4:5\",\"version\":513}]}}");
        assertThat(GetAllProducerInfo.Answer.decode(ByteBuffer.wrap(all.encode())))
                .isEqualTo(all);
    }

    @Test
    void groupsAndSubscriptions() {
        QueryTopicConsumeByWho.Answer groups = new QueryTopicConsumeByWho.Answer(new TreeSet<>(Set.of("g")));
        assertThat(text(groups.encode())).isEqualTo("{\"groupList\":[\"g\"]}");
        assertThat(QueryTopicConsumeByWho.Answer.decode(ByteBuffer.wrap(groups.encode())))
                .isEqualTo(groups);

        for (Subscription subscription : new Subscription[] {TAGS, null}) {
            QuerySubscriptionByConsumer.Answer body = new QuerySubscriptionByConsumer.Answer("g", "T", subscription);
            assertThat(text(body.encode()))
                    .isEqualTo("{\"group\":\"g\","
                            + (subscription == null ? "" : "\"subscriptionData\":" + TAGS_JSON + ",")
                            + "\"topic\":\"T\"}");
        }
    }

    @Test
    void comparesSubscriptionsByWhatTheySelect() {
        assertThat(TAGS.selectsAs(Subscription.toTags("T", "b || a", 9))).isTrue();
        assertThat(TAGS.selectsAs(Subscription.toTags("T", "*", 5))).isFalse();
        assertThat(TAGS.selectsAs(Subscription.toTags("U", "a||b", 5))).isFalse();
        assertThat(Subscription.toTags("T", "*", 1).selectsAs(Subscription.toTags("T", "", 2)))
                .isTrue();
        Subscription sql = new Subscription("T", "x > 1", new TreeSet<>(), List.of(), 5, "SQL92", false);
        assertThat(sql.isByTags()).isFalse();
        assertThat(sql.selectsAs(TAGS)).isFalse();
        assertThat(sql.selectsAs(new Subscription("T", "x > 1", new TreeSet<>(), List.of(), 6, "SQL92", false)))
                .isTrue();
    }

    @Test
    void skipsUnknownHeartBeatFields() {
        HeartBeatBody body =
                decode("{\"clientID\":\"c\",\"later\":{\"a\":[1]},\"consumerDataSet\":[{\"groupName\":\"g\","
                        + "\"consumeType\":\"CONSUME_SOMEHOW\",\"new\":7,\"subscriptionDataSet\":[{\"topic\":\"t\",\"x\":1}]}],"
                        + "\"producerDataSet\":null}");

        assertThat(body.consumerGroups()).hasEntrySatisfying("g", member -> {
            assertThat(member.consumeType()).isEqualTo("CONSUME_SOMEHOW");
            assertThat(member.subscriptions()).containsOnlyKeys("t");
            assertThat(member.subscriptions().values())
                    .allSatisfy(all -> assertThat(all.expression()).isEqualTo("*"));
        });
        assertThat(body.producerGroups()).isEmpty();
    }

    @Test
    void rejectsHeartBeatsOverTheLimits() {
        assertRefused(
                "{\"clientID\":\"c\",\"consumerDataSet\":[" + many("{\"groupName\":\"g%d\"}", 1_000_000) + "]}",
                "a client may name 2000 consumer groups; spread them over several clients");
        assertRefused(
                "{\"clientID\":\"c\",\"producerDataSet\":[" + many("{\"groupName\":\"g%d\"}", 2_001) + "]}",
                "a client may name 2000 producer groups; spread them over several clients");
        assertRefused(
                "{\"clientID\":\"c\",\"consumerDataSet\":[{\"groupName\":\"g\",\"subscriptionDataSet\":["
                        + many("{\"topic\":\"t%d\"}", 10_001) + "]}]}",
                "a group may subscribe to 10000 topics; use several groups");
        String topics = many("{\"topic\":\"t%d\"}", 9_000);
        assertRefused(
                "{\"clientID\":\"c\",\"consumerDataSet\":["
                        + many("{\"groupName\":\"g%d\",\"subscriptionDataSet\":[" + topics + "]}", 3) + "]}",
                "a client may have 20000 subscriptions; spread them over several clients");
        assertRefused(
                "{\"clientID\":\"" + "c".repeat(1_000_000) + "\"}",
                "clientID has 1000000 characters; at most 512 are allowed");
        assertRefused(
                "{\"clientID\":\"c\",\"consumerDataSet\":[{\"groupName\":\"" + "g".repeat(513) + "\"}]}",
                "groupName has 513 characters; at most 512 are allowed");
    }

    @Test
    void rejectsSubscriptionsOverTheLimits() {
        String start = "{\"clientID\":\"c\",\"consumerDataSet\":[{\"groupName\":\"g\",\"subscriptionDataSet\":[";
        assertRefused(
                start + "{\"topic\":\"t\",\"subString\":\"" + "s".repeat(262_145) + "\"}]}]}",
                "subString has 262145 characters; at most 262144 are allowed");
        assertRefused(
                start + "{\"topic\":\"t\",\"tagsSet\":[" + many("\"%d\"", 32_769) + "]}]}]}",
                "it has more than 32768 tags; use fewer, or *");
        assertRefused(
                start + "{\"topic\":\"t\",\"codeSet\":[" + many("%d", 32_769) + "]}]}]}",
                "it has more than 32768 tags; use fewer, or *");
        assertRefused(start + "{\"subString\":\"*\"}]}]}", "it must have a topic");
    }

    @Test
    void tagsAreBoundedOverAllSubscriptionsOfAClient() {
        String tags = "{\"topic\":\"t%d\",\"tagsSet\":[" + many("\"%d\"", 4_000) + "]}";
        String codes = "{\"topic\":\"t%d\",\"codeSet\":[" + many("%d", 4_000) + "]}";
        String why = "a client may subscribe to 100000 tags in all;"
                + " use fewer, or *, or spread the topics over several clients";
        for (String subscription : List.of(tags, codes)) {
            String group = "{\"groupName\":\"g%d\",\"subscriptionDataSet\":[";
            String start = "{\"clientID\":\"c\",\"consumerDataSet\":[";
            assertThat(decode(start + group + many(subscription, 25) + "]}]}").consumerGroups())
                    .hasSize(1);
            assertRefused(start + group + many(subscription, 26) + "]}]}", why);
            assertRefused(start + many(group + many(subscription, 13) + "]}", 2) + "]}", why);
        }
    }

    @Test
    void rejectsMalformedHeartBeats() {
        assertRefused("{}", "HEART_BEAT refused: it must have a clientID");
        assertRefused("{\"clientID\":\" \"}", "HEART_BEAT refused: it must have a clientID");
        assertRefused("", "HEART_BEAT refused: ");
        assertRefused("[]", "HEART_BEAT refused: an object is expected, found START_ARRAY");
        assertRefused("{\"clientID\":\"c\",\"consumerDataSet\":[{\"groupName\":", "HEART_BEAT refused: ");
        assertRefused("{\"clientID\":\"c\",\"consumerDataSet\":[{}]}", "a consumer group must have a groupName");
        assertRefused("{\"clientID\":\"c\",\"producerDataSet\":[{}]}", "a producer group must have a groupName");
        assertRefused("{\"clientID\":\"c\",\"heartbeatFingerprint\":3000000000}", "does not fit into 32 bits");
        assertRefused("[".repeat(10_000), "HEART_BEAT refused: ");
    }

    private static String many(String pattern, int count) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(i == 0 ? "" : ",").append(pattern.replace("%d", Integer.toString(i)));
        }
        return text.toString();
    }

    private static void assertRefused(String body, String why) {
        assertThatThrownBy(() -> decode(body))
                .isInstanceOfSatisfying(
                        RequestFailed.class,
                        refused -> assertThat(refused.code()).isEqualTo(1))
                .hasMessageContaining(why);
    }

    private static HeartBeatBody decode(String body) {
        return HeartBeatBody.decode(ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
