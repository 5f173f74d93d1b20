package io.pharos.broker;

import static io.pharos.broker.DeferredRig.GROUP;
import static io.pharos.broker.DeferredRig.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.PATH;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
    void slaveBeforeRelease15IsRefusedAndLeavesNoRecord() throws Exception {
        Command refusal = connectSlave(new Build("1.4.0", 7));

        assertThat(refusal.code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(refusal.remark()).isEqualTo(Build.refusalOf("broker 127.0.0.1:1"));
        assertThat(slaveFiles()).isEmpty();
        assertThat(connectSlave(new Build("1.5.0", 8)).code()).isZero();
        assertThat(slaveFiles()).singleElement(PATH).hasContent("8 127.0.0.1:1");
    }

    @Test
    void staleRecordOfAnOldSlaveBlocksNoFeature() throws Exception {
        connectSlave(Build.CURRENT);
        Files.writeString(slaveFiles().getFirst(), "1 127.0.0.1:1\n");
        rig.restart(() -> null);

        assertThat(changeSetting().code()).isZero();
        assertThat(level()).isEqualTo(2);
        assertThat(rig.ask(BatchTopicsTest.topic("Codes", "message.ttl=1m")).code())
                .isZero();
        assertThat(level()).isEqualTo(8);
    }

    private List<Path> slaveFiles() throws IOException {
        try (Stream<Path> files =
                Files.find(folder, 4, (file, attributes) -> file.getParent().endsWith("slaves"))) {
            return files.toList();
        }
    }

    @ParameterizedTest
    @CsvSource({"key.max.inflight,1,6", "pop.broadcast,true,6", "ttl.dead.letter,true,8"})
    void attributeOfAGroupRaisesTheLevel(String attribute, String value, int level) throws Exception {
        CreateGroup request = new CreateGroup(GroupConfig.of("g").withAttributes(Map.of(attribute, value)));

        assertThat(rig.ask(request).code()).isZero();
        assertThat(level()).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"queue.type=BatchCQ,3", "dedup.window=10m,2", "keep.groups=g keep.max.age=30d,8"})
    void attributeOfATopicRaisesTheLevel(String attributes, int level) throws Exception {
        assertThat(rig.ask(BatchTopicsTest.topic("Orders", attributes.split(" ", -1)))
                        .code())
                .isZero();
        assertThat(level()).isEqualTo(level);
    }

    @Test
    void discardedTransactionRaisesTheLevel() throws Exception {
        SendMessage.Answer late = rig.send("late", "TRAN_MSG=true", "PGROUP=" + GROUP);
        rig.connectProducer();
        assertThat(level()).isEqualTo(1);

        await().until(() -> {
            rig.advance(Duration.ofMinutes(11));
            return rig.bodies(TransactionFormat.DISCARD_TOPIC).contains("late");
        });

        assertThat(level()).isEqualTo(2);
        assertThat(commit("late", late).code()).isZero();
        assertThat(rig.bodies(TOPIC)).containsExactly("late");
    }

    private Command commit(String id, SendMessage.Answer half) throws Exception {
        long offset = MessageId.parse(half.msgId()).physicalOffset();
        return rig.ask(new EndTransaction(TOPIC, GROUP, half.queueOffset(), offset, SysFlag.COMMIT, false, id));
    }
}
