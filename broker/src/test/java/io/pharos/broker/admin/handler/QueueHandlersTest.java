package io.pharos.broker.admin.handler;

import static io.pharos.broker.admin.handler.OffsetFixture.assertRefused;
import static io.pharos.broker.admin.handler.OffsetFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.GetEarliestMsgStoretime;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueueHandlersTest {
    @TempDir
    private Path folder;

    @AutoClose
    private OffsetFixture broker;

    @BeforeEach
    void open() throws Exception {
        broker = new OffsetFixture(folder);
        broker.topic("T", false);
        broker.queues.queue("T", 0, 10, 100);
    }

    @Test
    void theEndsOfAQueue() {
        assertThat(broker.call(new GetMaxOffset("T", 0, true)).ext()).isEqualTo(ExtFields.of("offset", "100"));
        assertThat(broker.call(new GetMinOffset("T", 0)).ext()).isEqualTo(ExtFields.of("offset", "10"));
        assertThat(broker.call(new GetEarliestMsgStoretime("T", 0)).ext()).isEqualTo(ExtFields.of("timestamp", "100"));
    }

    @Test
    void firstAccessToAQueueRunsOffTheEventLoop() {
        for (Request request : List.of(new GetMaxOffset("T", 0, true), new GetMinOffset("T", 0))) {
            broker.queues.restart();
            int before = broker.lookups;
            broker.call(request);
            broker.call(request);
            assertThat(broker.lookups).isEqualTo(before + 1);
        }
    }

    @Test
    void anUnknownQueueHasTheEndsOfAnEmptyOneAndIsNotCreated() {
        assertThat(broker.call(new GetMaxOffset("no", 3, true)).ext()).isEqualTo(ExtFields.of("offset", "0"));
        assertThat(broker.call(new GetMinOffset("no", 3)).ext()).isEqualTo(ExtFields.of("offset", "0"));
        assertThat(broker.call(new GetEarliestMsgStoretime("no", 3)).ext()).isEqualTo(ExtFields.of("timestamp", "-1"));
        assertThat(broker.call(new SearchOffsetByTimestamp("no", 3, 5, true, null))
                        .ext())
                .isEqualTo(ExtFields.of("offset", "0"));
        assertThat(broker.queues.count()).isEqualTo(1);
    }

    @Test
    void theOffsetAtATimeGoesByTheBoundary() {
        assertThat(broker.call(new SearchOffsetByTimestamp("T", 0, 205, true, null))
                        .ext())
                .isEqualTo(ExtFields.of("offset", "21"));
        assertThat(broker.call(new SearchOffsetByTimestamp("T", 0, 205, false, ""))
                        .ext())
                .isEqualTo(ExtFields.of("offset", "20"));
    }

    @Test
    void aLightTopicIsRefusedByName() {
        assertRefused(
                broker.call(new SearchOffsetByTimestamp("T", 0, 205, true, "light")),
                29,
                "SEARCH_OFFSET_BY_TIMESTAMP: liteTopic[light] refused: lite topics are not searched by time; omit it to"
                        + " query topic[T]");
    }

    @Test
    void topicStatsListAllQueues() {
        assertThat(text(broker.call(new GetTopicStatsInfo("T"))))
                .isEqualTo("{\"offsetTable\":{{\"brokerName\":\"b\",\"queueId\":0,\"topic\":\"T\"}:"
                        + "{\"lastUpdateTimestamp\":990,\"maxOffset\":100,\"minOffset\":10},"
                        + "{\"brokerName\":\"b\",\"queueId\":1,\"topic\":\"T\"}:"
                        + "{\"lastUpdateTimestamp\":0,\"maxOffset\":0,\"minOffset\":0}},\"topicPutTps\":1.5}");
        assertRefused(broker.call(new GetTopicStatsInfo("no")), 17, "topic[no] not exist");
    }

    @Test
    void aStoreThatCannotBeReadIsNotAnEmptyQueue() {
        broker.queues.breakDown();

        assertThat(broker.call(new GetMaxOffset("T", 0, true)).code()).isEqualTo(1);
        assertThat(broker.call(new GetMinOffset("T", 0)).code()).isEqualTo(1);
        assertThat(broker.call(new SearchOffsetByTimestamp("T", 0, 5, true, null))
                        .code())
                .isEqualTo(1);
        assertThat(broker.call(new GetTopicStatsInfo("T")).code()).isEqualTo(1);
    }
}
