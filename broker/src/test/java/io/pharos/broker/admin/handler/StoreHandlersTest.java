package io.pharos.broker.admin.handler;

import static io.pharos.broker.admin.handler.OffsetFixture.assertRefused;
import static io.pharos.broker.admin.handler.OffsetFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.QueryConsumeQueue;
import io.pharos.protocol.frame.Reply;
import io.pharos.store.Appended;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreHandlersTest {
    @TempDir
    private Path folder;

    private AdminFixture broker;

    @BeforeEach
    void open() throws IOException {
        broker = new AdminFixture(folder);
        broker.topics.createForSend("T", "TBW102", 2);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void aQueueShowsItsEntriesAndWhichOfThemAGroupSelects() {
        Appended first = broker.send("T", 0, "a", "x");
        Appended second = broker.send("T", 0, "b", "y");
        broker.join(7, "g", "T", "y||z");

        String plain = text(broker.call(new QueryConsumeQueue("T", 0, 0, 1, null)));
        String selected = text(broker.call(new QueryConsumeQueue("T", 0, 1, 10, "g")));

        long size = second.physicalOffset(0) - first.physicalOffset(0);
        assertThat(plain)
                .isEqualTo("{\"maxQueueIndex\":2,\"minQueueIndex\":0,\"queueData\":[{\"eval\":false,\"physicOffset\":"
                        + first.physicalOffset(0) + ",\"physicSize\":" + size + ",\"tagsCode\":" + "x".hashCode()
                        + "}]}");
        assertThat(selected)
                .contains("\"queueData\":[{\"eval\":true,\"physicOffset\":" + second.physicalOffset(0))
                .contains("\"subString\":\"y||z\"");
        assertThat(text(broker.call(new QueryConsumeQueue("T", 0, 0, 1, "away"))))
                .startsWith("{\"filterData\":\"away@T is not online!\"");
    }

    @Test
    void anEmptyQueueIsNotTheSameAsNone() {
        assertThat(text(broker.call(new QueryConsumeQueue("T", 1, 0, 10, null))))
                .isEqualTo("{\"maxQueueIndex\":0,\"minQueueIndex\":0,\"queueData\":[]}");
        assertRefused(broker.call(new QueryConsumeQueue("T", 2, 0, 10, null)), 1, "2@T is not exist!");
        assertRefused(broker.call(new QueryConsumeQueue("no", 0, 0, 10, null)), 1, "0@no is not exist!");
    }

    @Test
    void queuesThatNoTopicHasAreDeletedAndNoOthers() {
        broker.send("T", 0, "a", "x");
        broker.send("Gone", 0, "a", "x");
        broker.send("%LMQ%light", 0, "a", "x");
        broker.send("rmq_sys_own", 0, "a", "x");

        try (LogLines audit = new LogLines("audit")) {
            assertThat(broker.call(new CleanUp(CleanUp.What.UNUSED_TOPICS))).isEqualTo(Reply.OK);
            assertThat(broker.call(new CleanUp(CleanUp.What.UNUSED_TOPICS))).isEqualTo(Reply.OK);
            assertThat(audit.of("unused queues deleted what=[1 topics]"))
                    .singleElement()
                    .asString()
                    .endsWith("before=[[Gone]] after=[nothing]");
        }

        assertThat(broker.store.topics()).containsExactly("%LMQ%light", "T", "rmq_sys_own");
    }

    @Test
    void expiredDataIsDeletedOnRequest() {
        assertThat(broker.call(new CleanUp(CleanUp.What.EXPIRED_LOG))).isEqualTo(Reply.OK);
        assertThat(broker.retentions).isEqualTo(1);
        assertThat(broker.call(new CleanUp(CleanUp.What.EXPIRED_QUEUES))).isEqualTo(Reply.OK);
        assertThat(broker.retentions).isEqualTo(2);
    }

    @Test
    void singleMasterReportsItsRole() {
        broker.send("T", 0, "a", "x");

        assertThat(text(broker.call(new GetBrokerHaStatus())))
                .isEqualTo(
                        "{\"haConnectionInfo\":[],\"inSyncSlaveNums\":0,\"master\":true,\"masterCommitLogMaxOffset\":"
                                + broker.store.logEnd() + "}");
    }

    @Test
    void unsupportedRequestIsRejectedWithAReasonAndARemedy() {
        assertRefused(
                broker.call(200_056),
                3,
                " request type 200056 not supported: there is only one pop implementation here, so there is nothing to roll back");
        assertRefused(
                broker.call(1008),
                3,
                " request type 1008 not supported: roles come from a Pharos controller only; see enableControllerInNamesrv");
        assertRefused(broker.call(99_999), 3, " request type 99999 not supported");
    }
}
