package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker is killed while it delivers delayed messages. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class DelayKillTest {
    private static final int COUNT = 500;
    private static final int ROUNDS = Soak.count(1, 20);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void eachDelayedMessageIsDeliveredOnce() throws Exception {
        try (Lab lab = new Lab(DelayKillTest.class);
                EventLoop timer = new EventLoop("test");
                RemotingClient client =
                        new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer)) {
            NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
            Broker broker = lab.broker(BrokerSpec.master("b", server.address())
                    .as(Broker.Kind.PHAROS)
                    .with("autoCreateTopicEnable", "true")
                    .with("messageDelayLevel", "1s"));
            Callable<Long> delivered = () -> GetMaxOffset.Answer.from(
                            client.call(broker.address(), new GetMaxOffset("T", 0, true), TIMEOUT)
                                    .get()
                                    .ext())
                    .offset();
            int sent = 0;
            for (int round = 0; round < ROUNDS; round++) {
                broker.awaiting("its port").until(() -> delivered.call() >= 0);
                int target = sent + COUNT;
                // Messages keep coming, so that the kill falls between deliveries.
                while (delivered.call() < target) {
                    assertThat(client.call(broker.address(), delayed(), TIMEOUT)
                                    .get()
                                    .code())
                            .isZero();
                    sent++;
                }
                broker.child().kill();
                broker.restart();
            }
            broker.awaiting("no waiting message").until(() -> {
                Command info = client.call(broker.address(), new GetBrokerRuntimeInfo(), TIMEOUT)
                        .get();
                String[] progress = KvTable.decode(info.body())
                        .table()
                        .get("scheduleMessageOffset_1")
                        .split(",", -1);
                return progress[0].equals(progress[1]);
            });

            assertThat(delivered.call()).isEqualTo(sent);
        }
    }

    private static SendMessage delayed() {
        return new SendMessage(
                SendMessage.Form.SHORT,
                "p",
                "T",
                "TBW102",
                1,
                0,
                0,
                1,
                0,
                "DELAY\u00011\u0002",
                0,
                false,
                null,
                false,
                ByteBuffer.allocate(8));
    }
}
