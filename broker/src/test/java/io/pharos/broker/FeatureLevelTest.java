package io.pharos.broker;

import static io.pharos.broker.DeferredRig.GROUP;
import static io.pharos.broker.DeferredRig.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.SysFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A master with a fixed role, and slaves that only open their sessions. */
class FeatureLevelTest {
    @TempDir
    Path folder;

    private DeferredRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new DeferredRig(
                folder,
                "haAllow",
                "127.0.0.1",
                "transactionTimeOut",
                "600000",
                "transactionCheckInterval",
                "600000",
                "transactionCheckMax",
                "1");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Command connectSlave(Build build) throws Exception {
        return rig.ask(new OpenReplication("b", 1, "127.0.0.1:1", 0, 0, false, build));
    }

    private Command changeSetting() throws Exception {
        return rig.ask(new UpdateBrokerConfig(UTF_8.encode("fileReservedTime=100")));
    }

    private long level() throws Exception {
        return rig.stat(Build.GROUP_LEVEL_KEY);
    }

    @Test
    void brokerWithoutSlavesKeepsItsLevel() throws Exception {
        assertThat(changeSetting().code()).isZero();
        assertThat(level()).isEqualTo(1);
    }

    @Test
    void slaveThatIsDownCountsUntilItsFileIsDeleted() throws Exception {
        assertThat(connectSlave(Build.UNREPORTED).code()).isZero();
        rig.restart(() -> null);

        String remark = changeSetting().remark();
        assertThat(remark).contains("change not stored", "slave 1 at 127.0.0.1:1 last reported level 1");
        Path file = Path.of(remark.substring(remark.lastIndexOf(" file ") + " file ".length()));
        assertThat(file).hasContent("1 127.0.0.1:1");

        Files.delete(file);
        assertThat(changeSetting().code()).isZero();
    }

    @Test
    void oldSlaveIsRefusedOnceTheLevelIsInUse() throws Exception {
        connectSlave(Build.CURRENT);
        assertThat(changeSetting().code()).isZero();
        rig.restart(() -> null);

        Command refusal = connectSlave(Build.UNREPORTED);
        assertThat(refusal.code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(refusal.remark()).contains("supports feature level 1, and the group uses level 2");
        assertThat(changeSetting().code()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"key.max.inflight,1", "pop.broadcast,true"})
    void keysAndBroadcastsAreRefusedBesideAnOldSlave(String attribute, String value) throws Exception {
        CreateGroup request = new CreateGroup(GroupConfig.of("g").withAttributes(Map.of(attribute, value)));
        connectSlave(new Build("1.1.0", 5));
        assertThat(rig.ask(request).remark()).contains(attribute, "needs feature level 6");

        connectSlave(Build.CURRENT);
        assertThat(rig.ask(request).code()).isZero();
        assertThat(level()).isEqualTo(6);
    }

    @Test
    void expiryAndHoldsAreRefusedBesideAnOldSlave() throws Exception {
        List<Request> requests = List.of(
                BatchTopicsTest.topic("Codes", "message.ttl=1m"),
                BatchTopicsTest.topic("Orders", "keep.groups=g", "keep.max.age=30d"),
                new CreateGroup(GroupConfig.of("g").withAttributes(Map.of("ttl.dead.letter", "true"))));
        connectSlave(new Build("1.4.0", 7));
        for (Request request : requests) {
            assertThat(rig.ask(request).remark()).contains("not set", "needs feature level 8");
        }

        connectSlave(Build.CURRENT);
        for (Request request : requests) {
            assertThat(rig.ask(request).code()).isZero();
        }
        assertThat(level()).isEqualTo(8);
    }

    @Test
    void exhaustedTransactionStaysOpenBesideAnOldSlave() throws Exception {
        connectSlave(Build.UNREPORTED);
        SendMessage.Answer early = rig.send("early", "TRAN_MSG=true", "PGROUP=" + GROUP);
        SendMessage.Answer late = rig.send("late", "TRAN_MSG=true", "PGROUP=" + GROUP);
        rig.connectProducer();
        await().until(() -> {
            rig.advance(Duration.ofMinutes(11));
            return rig.checks.size() >= 6;
        });
        assertThat(rig.stat("pharosOpenTransactions")).isEqualTo(2);
        assertThat(commit("early", early).code()).isZero();
        assertThat(level()).isEqualTo(1);

        connectSlave(Build.CURRENT);
        rig.advance(Duration.ofMinutes(11));
        await().untilAsserted(() ->
                assertThat(rig.bodies(TransactionFormat.DISCARD_TOPIC)).containsExactly("late"));
        assertThat(level()).isEqualTo(2);
        assertThat(commit("late", late).code()).isZero();
        assertThat(rig.bodies(TOPIC)).containsExactly("early", "late");
    }

    private Command commit(String id, SendMessage.Answer half) throws Exception {
        long offset = MessageId.parse(half.msgId()).physicalOffset();
        return rig.ask(new EndTransaction(TOPIC, GROUP, half.queueOffset(), offset, SysFlag.COMMIT, false, id));
    }
}
