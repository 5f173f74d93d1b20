package io.pharos.interop.replica;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A synchronous master and its slave, with fixed roles. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class SyncMasterLossTest {
    private static final int ROUNDS = Soak.count(1, 40);
    private static final List<History.Kind> LOAD = Collections.nCopies(8, History.Kind.PLAIN);

    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(2);

    @TempDir
    private Path directory;

    private Lab lab;
    private NameServer nameServer;
    private Inspector inspector;
    private Server master;
    private Server slave;

    @BeforeEach
    void startNameServer() {
        lab = new Lab(SyncMasterLossTest.class);
        nameServer = lab.nameServer(NameServer.Kind.PHAROS);
        inspector = new Inspector(nameServer.address());
    }

    @AfterEach
    void stop() {
        inspector.close();
        lab.close();
    }

    private void startPair(Duration slaveTimeout) {
        master = broker("SYNC_MASTER", 0, slaveTimeout);
        slave = broker("SLAVE", 1, slaveTimeout);
        inspector.awaitHealthy(2);
        inspector.createTopic(Inspector.TOPIC);
    }

    private Server broker(String role, int id, Duration slaveTimeout) {
        return new Server(
                lab,
                List.of(),
                "broker",
                "127.0.0.1:" + TestPorts.reserve(),
                directory.resolve(role),
                List.of(
                        "brokerName=" + Inspector.GROUP,
                        "brokerRole=" + role,
                        "brokerId=" + id,
                        "inSyncReplicas=2",
                        "slaveTimeout=" + slaveTimeout.toMillis(),
                        "mappedFileSizeCommitLog=1048576",
                        "namesrvAddr=" + nameServer.address()));
    }

    @Test
    void slaveHasEveryAcknowledgedMessageOfADestroyedMaster() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            // After the timeout, consumers may read what the slave lacks.
            startPair(Duration.ofMinutes(1));
            try (History history = new History(nameServer.address(), LOAD, SEND_TIMEOUT)) {
                history.awaitMoreAcknowledged(1_000 + 37 * round);
                history.setFaulty(true);
                master.destroy();
                history.halt();

                history.awaitAllConsumed();
                history.check(inspector.messages(slave.address));
            }
            slave.destroy();
        }
    }

    @Test
    void nothingIsAcknowledgedWhileTheSlaveIsFrozenOrDead() throws Exception {
        startPair(Duration.ofMillis(500));
        try (History history = new History(nameServer.address(), LOAD, SEND_TIMEOUT)) {
            history.awaitMoreAcknowledged(200);
            history.setFaulty(true);
            slave.process().freeze();
            awaitFailure(history, ResponseCode.FLUSH_SLAVE_TIMEOUT);
            slave.process().thaw();
            history.awaitMoreAcknowledged(200);

            slave.process().kill();
            awaitFailure(history, ResponseCode.SLAVE_NOT_AVAILABLE);
            slave.restart();
            history.awaitMoreAcknowledged(200);
            history.halt();
            inspector.assertEqualLogs(List.of(master, slave));

            master.destroy();
            history.awaitAllConsumed();
            history.check(inspector.messages(slave.address));
        }
    }

    @Test
    void consumersReadNothingThatAFrozenSlaveLacks() throws Exception {
        startPair(Duration.ofMinutes(1));
        try (History history = new History(nameServer.address(), LOAD, SEND_TIMEOUT)) {
            history.awaitMoreAcknowledged(200);
            history.setFaulty(true);
            slave.process().freeze();
            Inspector.eventually("sends that time out")
                    .until(() -> history.failures().size() >= LOAD.size());
            master.destroy();
            history.halt();
            slave.restart();

            history.check(Inspector.eventually("the slave")
                    .until(() -> inspector.messages(slave.address), stored -> !stored.isEmpty()));
        }
    }

    private static void awaitFailure(History history, int code) {
        int before = history.failures().size();
        Inspector.eventually("a send with code " + code)
                .until(() -> history.failures().stream().skip(before).anyMatch(text -> text.contains("code " + code)));
    }
}
