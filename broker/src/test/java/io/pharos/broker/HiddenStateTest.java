package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.message.MessageId;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HiddenStateTest {
    private static final String STATE_TOPIC = "rmq_sys_PHAROS_STATE";

    @Test
    void clientsCannotReadStateRecords(@TempDir Path directory) throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker = rig.broker(directory);
            // The record that creates the topic precedes the message.
            String id = SendMessage.Answer.from(rig.send(broker, "T", "m", "").ext())
                    .msgId();
            long message = MessageId.parse(id).physicalOffset();
            assertThat(message).isPositive();

            assertThat(BrokerRig.bodies(rig.ask(broker, new ViewMessageById("T", message))))
                    .containsExactly("m");
            assertThat(rig.ask(broker, new ViewMessageById("T", 0)).remark()).contains("can not find message");
            assertThat(rig.ask(broker, new SendBack(0, "g", -1, null, null, false, null))
                            .code())
                    .isNotZero();
            assertThat(rig.send(broker, STATE_TOPIC, "creates the topic", "").code())
                    .isNotZero();
            assertThat(rig.ask(broker, BrokerRig.pull(STATE_TOPIC, 0, 0)).body().remaining())
                    .isZero();
        }
    }
}
