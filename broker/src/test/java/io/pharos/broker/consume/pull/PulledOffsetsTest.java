package io.pharos.broker.consume.pull;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.broker.GroupFixture;
import io.pharos.broker.MasterLog;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.StuckQueues;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.state.offset.FakeQueues;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.remoting.LogLimiter;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PulledOffsetsTest {
    @TempDir
    private Path folder;

    @AutoClose
    private MasterLog log;

    @AutoClose
    private GroupFixture broker;

    @Test
    void nothingIsKeptOfGroupsThatAreNotThere() throws Exception {
        broker = new GroupFixture(folder, true);
        broker.groups.put(GroupConfig.of("there"));
        FakeQueues queues = new FakeQueues().queue("T", 0, 0, 100);
        log = new MasterLog(folder.resolve("offsets"), broker.clock);
        Offsets offsets = log.start(
                () -> log.openOffsets(folder.resolve("offsets.json"), FileOps.system(), queues, Long.MAX_VALUE));
        StuckQueues stuck = new StuckQueues(
                broker.clients,
                1_000,
                Duration.ofSeconds(60),
                new StuckQueues.Rules(topic -> 1, (group, topic) -> null),
                broker.clock,
                MemoryAccount.unlimited());
        LogLimiter logLimiter = new LogLimiter(broker.clock, "commits", Duration.ofSeconds(10), 20);
        PulledOffsets pulls = new PulledOffsets(offsets, broker.clients, stuck, logLimiter, broker.groups::contains);

        for (String group : new String[] {"made-up", "there"}) {
            FakeConnection connection = new FakeConnection(1, broker.clock);
            pulls.decide(
                    new PullMessage(false, group, "T", 0, 7, 32, PullMessage.COMMIT, 7, 0, null, 0, "TAG", null),
                    new QueueCaller(QueueCaller.Kind.PUSH, connection, "c", null, group, "T", 0));
            pulls.pulled(group, "T", 0, 7, 9, 1);
        }

        assertThat(offsets.find("there", "T", 0)).hasValue(7);
        assertThat(offsets.findPulled("there", "T", 0)).hasValue(9);
        assertThat(offsets.all().offsets()).containsOnlyKeys("T@there");
        assertThat(offsets.findPulled("made-up", "T", 0)).isEmpty();
        assertThat(stuck.pulled()).containsOnlyKeys("there");
    }
}
