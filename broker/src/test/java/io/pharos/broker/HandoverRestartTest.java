package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pops that reach a new master first do not take the queue of a pull consumer that is on its way. */
@Tag(Tags.INTEGRATION)
class HandoverRestartTest {
    @TempDir
    Path directory;

    private static Command pop(BrokerRig rig, Broker broker) throws Exception {
        return rig.ask(broker, AccessRig.pop("g", "T", 0));
    }

    @Test
    void restartedBrokerKeepsAPulledQueueUntilItsConsumerIsOverdue() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            Broker first = rig.broker(directory);
            rig.send(first, "T", "unfinished", "");
            rig.ask(first, AccessRig.consumer("g", "T"));
            assertThat(BrokerRig.bodies(rig.ask(first, AccessRig.pull("g", "T", 0, 0))))
                    .containsExactly("unfinished");
            first.close();

            ManualClock elapsed = new ManualClock();
            Clock clock = new Clock() {
                @Override
                public long wallMillis() {
                    return Clock.system().wallMillis();
                }

                @Override
                public long monotonicNanos() {
                    return elapsed.monotonicNanos();
                }
            };
            var config = BrokerRig.config(directory);
            Broker second = rig.broker(config, BrokerThreads.start(config, clock));
            assertThat(pop(rig, second).code()).isEqualTo(PopCodes.POLLING_TIMEOUT);

            elapsed.advance(Duration.ofSeconds(7));
            await().untilAsserted(
                            () -> assertThat(BrokerRig.bodies(pop(rig, second))).containsExactly("unfinished"));
        }
    }

    @Test
    void electedMasterKeepsALockedQueueUntilItIsUnlocked() throws Exception {
        try (GroupRig group = new GroupRig(directory, true)) {
            BrokerRig rig = group.rig;
            Broker first = group.start(0);
            group.awaitId(first, 1);
            Broker second = group.start(1);
            group.awaitSlaves(first, 1);
            group.awaitServing(first);
            group.sendUntilStored(first, "unfinished");
            var queues = new TreeSet<>(Set.of(new MessageQueue("T", "b", 0)));
            rig.ask(first, new LockQueues(false, "g", "orderly", queues, false));

            group.elect(2, false);
            group.awaitServing(second);
            assertThat(await().until(() -> pop(rig, second).code(), code -> code != ResponseCode.SERVICE_NOT_AVAILABLE))
                    .isEqualTo(PopCodes.POLLING_TIMEOUT);

            rig.ask(second, new LockQueues(true, "g", "orderly", queues, false));
            assertThat(BrokerRig.bodies(pop(rig, second))).contains("unfinished");
        }
    }
}
