package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Codes, names and fields of the requests about clients, as Apache RocketMQ's header classes have them. */
class ClientRequestsTest {

    static Stream<Arguments> requests() {
        return Stream.concat(ofClients(), ofAdministrators());
    }

    private static Stream<Arguments> ofClients() {
        return Stream.of(
                of(new HeartBeat(Command.NO_BODY), 34, "HEART_BEAT", "{}"),
                of(new UnregisterClient("c", "p", null), 35, "UNREGISTER_CLIENT", "{clientID=c, producerGroup=p}"),
                of(new UnregisterClient("c", null, "g"), 35, "UNREGISTER_CLIENT", "{clientID=c, consumerGroup=g}"),
                of(new GetConsumerListByGroup("g"), 38, "GET_CONSUMER_LIST_BY_GROUP", "{consumerGroup=g}"),
                of(new NotifyConsumerIdsChanged("g"), 40, "NOTIFY_CONSUMER_IDS_CHANGED", "{consumerGroup=g}"),
                of(
                        new PushReply(reply(SendMessage.Form.REPLY), "10.0.0.2:5", "10.0.0.1:10911", 9),
                        326,
                        "PUSH_REPLY_MESSAGE_TO_CLIENT",
                        "{producerGroup=p, topic=c_REPLY_TOPIC, defaultTopic=TBW102, defaultTopicQueueNums=4, queueId=0, "
                                + "sysFlag=1, bornTimestamp=5, flag=7, properties=x, reconsumeTimes=0, unitMode=false, "
                                + "batch=false, bornHost=10.0.0.2:5, storeHost=10.0.0.1:10911, storeTimestamp=9}"),
                of(
                        reply(SendMessage.Form.REPLY_SHORT),
                        325,
                        "SEND_REPLY_MESSAGE_V2",
                        "{a=p, b=c_REPLY_TOPIC, c=TBW102, d=4, e=0, f=1, g=5, h=7, i=x, j=0, k=false, m=false}"),
                of(new LockQueues(false, "g", "c", new TreeSet<>(), false), 41, "LOCK_BATCH_MQ", "{}"),
                of(new LockQueues(true, "g", "c", new TreeSet<>(), true), 42, "UNLOCK_BATCH_MQ", "{}"),
                of(new CheckClientConfig("c", "g", "n", null), 46, "CHECK_CLIENT_CONFIG", "{}"),
                of(new GetConsumerStatus("t", "g"), 221, "GET_CONSUMER_STATUS_FROM_CLIENT", "{topic=t, group=g}"));
    }

    private static SendMessage reply(SendMessage.Form form) {
        return new SendMessage(
                form, "p", "c_REPLY_TOPIC", "TBW102", 4, 0, 1, 5, 7, "x", 0, false, null, false, Command.NO_BODY);
    }

    private static Stream<Arguments> ofAdministrators() {
        return Stream.of(
                of(new GetConsumerConnectionList("g"), 203, "GET_CONSUMER_CONNECTION_LIST", "{consumerGroup=g}"),
                of(new GetProducerConnectionList("p"), 204, "GET_PRODUCER_CONNECTION_LIST", "{producerGroup=p}"),
                of(new QueryTopicConsumeByWho("t"), 300, "QUERY_TOPIC_CONSUME_BY_WHO", "{topic=t}"),
                of(
                        new GetConsumerRunningInfo("g", "c", true),
                        307,
                        "GET_CONSUMER_RUNNING_INFO",
                        "{consumerGroup=g, clientId=c, jstackEnable=true}"),
                of(
                        new ConsumeMessageDirectly("g", null, null, null, null, null, null, Command.NO_BODY),
                        309,
                        "CONSUME_MESSAGE_DIRECTLY",
                        "{consumerGroup=g}"),
                of(
                        new ConsumeMessageDirectly("g", "c", "id", "b", "t", 1, 2, Command.NO_BODY),
                        309,
                        "CONSUME_MESSAGE_DIRECTLY",
                        "{consumerGroup=g, clientId=c, msgId=id, brokerName=b, topic=t, topicSysFlag=1, groupSysFlag=2}"),
                of(new GetAllProducerInfo(), 328, "GET_ALL_PRODUCER_INFO", "{}"),
                of(new QuerySubscriptionByConsumer("g", null), 345, "QUERY_SUBSCRIPTION_BY_CONSUMER", "{group=g}"),
                of(
                        new QuerySubscriptionByConsumer("g", "t"),
                        345,
                        "QUERY_SUBSCRIPTION_BY_CONSUMER",
                        "{group=g, topic=t}"));
    }

    private static Arguments of(Request request, int code, String name, String fields) {
        return Arguments.of(request, code, name, fields);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void wireFormatMatchesApacheRocketMq(Request request, int code, String name, String fields) {
        RequestSpec<?> spec = request.spec();
        assertThat(spec.code()).isEqualTo(code);
        assertThat(spec.name()).isEqualTo(name);
        assertThat(request.toExt().toString()).isEqualTo(fields);
        assertThat(spec.decode(Command.request(code, 1, request.toExt(), request.body())))
                .isEqualTo(request);
        assertThat(BrokerRequests.ALL).contains(spec);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void missingMandatoryFieldIsNamed(Request request, int code, String name, String fields) {
        if (fields.startsWith("{consumerGroup") || fields.startsWith("{group") || fields.startsWith("{topic")) {
            String first = fields.substring(1, fields.indexOf('='));
            assertThatThrownBy(() -> request.spec().decode(Command.request(code, 1, ExtFields.EMPTY, Command.NO_BODY)))
                    .isInstanceOf(RequestFailed.class)
                    .hasMessage(name + ": header field " + first + " is missing; it is mandatory");
        }
    }

    @Test
    void locksNeedAGroupAndAClient() {
        for (String body :
                new String[] {"{\"clientId\":\"c\"}", "{\"consumerGroup\":\"g\",\"clientId\":\" \"}", "{}"}) {
            assertThatThrownBy(() -> LockQueues.LOCK.decode(Command.request(
                            41, 1, ExtFields.EMPTY, ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)))))
                    .isInstanceOf(RequestFailed.class)
                    .hasMessage("LOCK_BATCH_MQ refused: it must have consumerGroup and clientId");
        }
    }

    @Test
    void lockRejectsOverlongBrokerName() {
        LockQueues lock = new LockQueues(
                false, "g", "c", new TreeSet<>(Set.of(new MessageQueue("t", "b".repeat(513), 0))), false);
        assertThatThrownBy(() -> LockQueues.LOCK.decode(Command.request(41, 1, ExtFields.EMPTY, lock.body())))
                .isInstanceOf(RequestFailed.class)
                .hasMessage("message queue refused: brokerName has 513 characters; at most 512 are allowed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pullRejectsBodyAndOverlongSubscription(boolean lite) {
        String name = lite ? "LITE_PULL_MESSAGE" : "PULL_MESSAGE";
        PullMessage atLimit = pull(lite, "x".repeat(262_144));
        assertThat(atLimit.spec().decode(Command.request(11, 1, atLimit.toExt(), Command.NO_BODY)))
                .isEqualTo(atLimit);
        assertThatThrownBy(() -> atLimit.spec()
                        .decode(Command.request(11, 1, atLimit.toExt(), ByteBuffer.wrap(new byte[15_000_000]))))
                .isInstanceOf(RequestFailed.class)
                .hasMessage(name + " refused: it has a body of 15000000 bytes, and must have none");
        PullMessage overLimit = pull(lite, "x".repeat(262_145));
        assertThatThrownBy(() -> overLimit.spec().decode(Command.request(11, 1, overLimit.toExt(), Command.NO_BODY)))
                .isInstanceOf(RequestFailed.class)
                .hasMessageStartingWith(name + ": header field subscription is [xxx")
                .hasMessageEndingWith("it has 262145 characters and may have 262144");
    }

    private static PullMessage pull(boolean lite, String subscription) {
        return new PullMessage(lite, "g", "t", 0, 0, 32, 7, 0, 10_000, subscription, 0, "TAG", null);
    }

    @Test
    void anEmptyBodyHasNothingToCheck() {
        assertThat(CheckClientConfig.SPEC.decode(Command.request(46, 1, ExtFields.EMPTY, Command.NO_BODY)))
                .isEqualTo(new CheckClientConfig(null, null, null, null));
    }
}
