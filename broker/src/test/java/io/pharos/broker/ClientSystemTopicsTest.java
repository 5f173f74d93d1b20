package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.route.TopicConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The topics whose names begin with {@code rmq_sys_}. */
class ClientSystemTopicsTest {
    private static final String TRACES = "rmq_sys_TRACE_DATA_cn-hangzhou";
    private static final List<String> INTERNAL = List.of(
            "rmq_sys_PHAROS_STATE",
            "rmq_sys_pharos_timer",
            "rmq_sys_wheel_timer",
            "rmq_sys_REVIVE_LOG_DefaultCluster",
            "rmq_sys_SYNC_BROKER_MEMBER_b");

    @TempDir
    Path folder;

    private static CreateTopic create(String topic) {
        return new CreateTopic(new TopicConfig(topic, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "", null);
    }

    @Test
    void sendCreatesOneThatIsNotInternalAndConsumersReadIt() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker = rig.broker(folder);
            for (String topic : List.of(TRACES, "rmq_sys_TRACE_DATA_DefaultRegion", "rmq_sys_other")) {
                // Only in an internal topic does this property name the topic to which the record belongs.
                String id = SendMessage.Answer.from(rig.send(broker, topic, "now", "REAL_TOPIC\u0001T\u0002")
                                .ext())
                        .msgId();
                assertThat(rig.send(broker, topic, "timed", "TIMER_DELAY_MS\u0001100\u0002")
                                .code())
                        .isZero();

                await().untilAsserted(() -> assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull(topic, 0, 0))))
                        .containsExactly("now", "timed"));
                assertThat(BrokerRig.bodies(rig.ask(
                                broker,
                                new ViewMessageById(topic, MessageId.parse(id).physicalOffset()))))
                        .containsExactly("now");
                assertThat(rig.ask(broker, create(topic)).remark()).contains("conflict with system topic");
                assertThat(rig.ask(broker, new DeleteTopicInBroker(topic)).remark())
                        .contains("conflict with system topic");
            }
        }
    }

    @Test
    void operatorCreatesOneWithoutValidationButNoInternalOne() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker =
                    rig.broker(folder, "autoCreateTopicEnable", "false", "validateSystemTopicWhenUpdateTopic", "false");
            assertThat(rig.send(broker, TRACES, "m", "").code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);

            assertThat(rig.ask(broker, create(TRACES)).code()).isZero();
            assertThat(rig.send(broker, TRACES, "m", "").code()).isZero();
            assertThat(rig.ask(broker, new DeleteTopicInBroker(TRACES)).code()).isZero();
            for (String topic : INTERNAL) {
                assertThat(rig.send(broker, topic, "m", "").code()).isEqualTo(ResponseCode.NO_PERMISSION);
                assertThat(rig.ask(broker, create(topic)).code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
                assertThat(rig.ask(broker, new DeleteTopicInBroker(topic)).code())
                        .isEqualTo(ResponseCode.INVALID_PARAMETER);
            }
        }
    }
}
