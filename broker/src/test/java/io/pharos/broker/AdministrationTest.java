package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.KvTable;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests topic and group changes and the runtime information of a running broker. */
class AdministrationTest {
    /** What only the broker sends. */
    private static final Set<Integer> SENT = Set.of(CheckTransactionState.SPEC.code(), 40, 221, 326, 200_073);

    @TempDir
    private Path folder;

    private BrokerRig rig;

    @BeforeEach
    void open() throws IOException {
        rig = new BrokerRig();
    }

    @AfterEach
    void close() {
        rig.close();
    }

    /** A request without anything in it. */
    private record Bare(RequestSpec<?> spec) implements Request {
        @Override
        public ExtFields toExt() {
            return ExtFields.EMPTY;
        }
    }

    @Test
    void everyRequestHasAHandler() throws Exception {
        Broker broker = rig.broker(folder);

        for (RequestSpec<?> spec : BrokerRequests.ALL) {
            if (!SENT.contains(spec.code())) {
                assertThat(rig.ask(broker, new Bare(spec)).remark())
                        .as(spec.name())
                        .isNotEqualTo(" request type " + spec.code() + " not supported");
            }
        }
    }

    @Test
    void deletedStateIsNotInheritedEvenAfterARestart() throws Exception {
        Broker broker = rig.broker(folder);
        TopicConfig topic = new TopicConfig("T", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of());
        assertThat(rig.ask(broker, new CreateTopic(topic, "", null)).code()).isZero();
        assertThat(rig.ask(broker, new CreateGroup(GroupConfig.of("consumers"))).code())
                .isZero();
        rig.send(broker, "T", "old", "");
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", 0, 0)))).containsExactly("old");
        assertThat(rig.ask(broker, new UpdateConsumerOffset("consumers", "T", 0, 1))
                        .code())
                .isZero();

        assertThat(rig.ask(broker, new DeleteTopicInBroker("T")).code()).isZero();
        assertThat(rig.ask(broker, new DeleteGroup("consumers", false)).code()).isZero();
        broker.close();

        Broker again = rig.broker(folder);
        assertThat(rig.ask(again, new GetTopicConfig("T", null)).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        assertThat(rig.ask(again, new GetMaxOffset("T", 0, false)).ext().get("offset"))
                .isEqualTo("0");
        assertThat(rig.ask(again, new QueryConsumerOffset("consumers", "T", 0, false))
                        .code())
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        rig.send(again, "T", "new", "");
        assertThat(BrokerRig.bodies(rig.ask(again, BrokerRig.pull("T", 0, 0)))).containsExactly("new");
    }

    @Test
    void longPollOnADeletedTopicGetsAllMessagesOfTheNewOne() throws Exception {
        Broker broker = rig.broker(folder);
        for (int i = 0; i < 5; i++) {
            rig.send(broker, "T", "old", "");
        }
        rig.ask(broker, new CreateGroup(GroupConfig.of("consumers")));
        assertThat(rig.ask(broker, new UpdateConsumerOffset("consumers", "T", 0, 5))
                        .code())
                .isZero();
        CompletableFuture<Command> held = rig.asking(broker, BrokerRig.pull("T", 5, 20_000));
        // Answered on the same connection after the pull: that one is held by now.
        rig.ask(broker, new GetMaxOffset("T", 0, false));

        assertThat(rig.ask(broker, new DeleteTopicInBroker("T")).code()).isZero();
        for (int i = 0; i < 6; i++) {
            rig.send(broker, "T", "new" + i, "");
        }

        Command moved = held.get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(moved.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        long next = PullMessage.Answer.from(moved.ext()).nextOffset();
        // Apache RocketMQ 4.9 consumers commit their old offset for 10 s.
        rig.ask(broker, new UpdateConsumerOffset("consumers", "T", 0, 5));
        assertThat(rig.ask(broker, new UpdateConsumerOffset("consumers", "T", 0, next))
                        .code())
                .as("stock consumers commit it before they go on there")
                .isZero();
        assertThat(rig.ask(broker, new QueryConsumerOffset("consumers", "T", 0, false))
                        .ext()
                        .get("offset"))
                .isEqualTo("0");
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", next, 0))))
                .containsExactly("new0", "new1", "new2", "new3", "new4", "new5");
    }

    @Test
    void runtimeInfoReportsTheTraffic() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "12345", "");
        rig.ask(broker, BrokerRig.pull("T", 0, 0));

        Map<String, String> table = KvTable.decode(
                        rig.ask(broker, new GetBrokerRuntimeInfo()).body())
                .table();

        assertThat(table)
                .containsEntry("msgPutTotalTodayNow", "1")
                .containsEntry("msgGetTotalTodayNow", "1")
                .containsEntry("putMessageSizeTotal", "5")
                .containsEntry("scheduleMessageOffset_1", "0,0")
                .containsEntry("queryThreadPoolQueueCapacity", "10000");
    }
}
