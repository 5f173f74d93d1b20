package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.suite.internal.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both brokers have the same rules for the topic to which clients with the access channel {@code CLOUD} write traces. */
@Tag(Tags.INTEGRATION)
class RegionalTraceTopicTest {
    private static final String TOPIC = "rmq_sys_TRACE_DATA_cn-hangzhou";

    @ParameterizedTest
    @EnumSource(names = {"STOCK", "PHAROS"})
    void sendCreatesItAndOnlyASettingLetsAnOperatorChangeIt(Broker.Kind kind) {
        try (Lab lab = new Lab(RegionalTraceTopicTest.class)) {
            NameServer routes = lab.nameServer(NameServer.Kind.PHAROS).awaitReady();
            Broker broker = lab.broker(
                            BrokerSpec.master("a", routes.address()).as(kind).with("autoCreateTopicEnable", "true"))
                    .awaitRegistered(routes);
            MqAdmin tool = lab.mqAdmin();
            String[] update = {"updateTopic", "-b", broker.address(), "-t", TOPIC};

            assertThat(tool.run(routes.address(), "sendMessage", "-t", TOPIC, "-p", "a-trace")
                            .out())
                    .contains("SEND_OK");
            broker.awaiting("the message")
                    .until(() -> tool.run(routes.address(), "consumeMessage", "-t", TOPIC)
                            .out()
                            .contains("a-trace"));
            assertThat(tool.run(routes.address(), update).toString()).contains("conflict with system topic");

            tool.mustSucceed(
                    routes.address(),
                    "updateBrokerConfig",
                    "-b",
                    broker.address(),
                    "-k",
                    "validateSystemTopicWhenUpdateTopic",
                    "-v",
                    "false");
            tool.mustSucceed(routes.address(), update);
        }
    }
}
