package io.pharos.broker.admin.handler;

import static io.pharos.broker.admin.handler.OffsetFixture.assertRefused;
import static io.pharos.broker.admin.handler.OffsetFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.Away;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.store.QueueName;
import io.pharos.testkit.LogLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffsetHandlersTest {
    @TempDir
    private Path folder;

    @AutoClose
    private OffsetFixture broker;

    @BeforeEach
    void open() throws Exception {
        broker = new OffsetFixture(folder);
        broker.topic("T", false);
        broker.groups.add("G");
        broker.queues.queue("T", 0, 0, 100).queue("T", 1, 0, 0);
    }

    @Test
    void aCommitIsFoundByTheNextQuery() {
        Reply response = broker.call(new UpdateConsumerOffset("G", "T", 0, 42));

        assertThat(response).isEqualTo(Reply.OK);
        assertThat(broker.call(new QueryConsumerOffset("G", "T", 0, false)).ext())
                .isEqualTo(ExtFields.of("offset", "42"));
    }

    @Test
    void commitAfterARestartKeepsARestoredMemberThatDoesNotPull() {
        Membership membership = new Membership(
                "G", "CONSUME_PASSIVELY", "CLUSTERING", "CONSUME_FROM_LAST_OFFSET", false, new TreeMap<>());
        broker.clients.expect(List.of(
                new Away("full", membership, Set.of(new QueueName("T", 0))),
                new Away("dead", membership, Set.of(new QueueName("T", 1)))));

        broker.call(new UpdateConsumerOffset("G", "T", 0, 42));
        broker.scheduler.advance(Duration.ofSeconds(7));

        assertThat(broker.clients.members(Map.of())).extracting(Away::clientId).containsExactly("full");
    }

    @Test
    void aCommitOfAnUnknownGroupOrTopicIsRefusedAndCreatesNeither() {
        assertRefused(broker.call(new UpdateConsumerOffset("no", "T", 0, 1)), 26, "Group no not exist!");
        assertRefused(broker.call(new UpdateConsumerOffset("G", "no", 0, 1)), 17, "Topic no not exist!");
        assertThat(broker.groups).containsExactly("G");
        assertThat(broker.topics).containsOnlyKeys("T");
    }

    @Test
    void aCommitThatTheQueueCannotHaveIsRefusedByName() {
        assertRefused(
                broker.call(new UpdateConsumerOffset("G", "T", 0, 101)),
                29,
                "offset 101 of group[G] topic[T] queue[0] refused: it must be from 0 to 100, where the queue ends");
        assertRefused(
                broker.call(new UpdateConsumerOffset("G", "T", 7, 0)),
                29,
                "offset 0 of group[G] topic[T] queue[7] refused: the topic has no such queue");
        assertThat(broker.call(new QueryConsumerOffset("G", "T", 0, false)).code())
                .isEqualTo(22);
    }

    @Test
    void aOneWayCommitThatIsRefusedIsLogged() {
        UpdateConsumerOffset commit = new UpdateConsumerOffset("G", "T", 0, -1);
        try (LogLines log = new LogLines(OffsetHandlers.class.getName())) {
            broker.call(Command.oneWay(15, 1, commit.toExt(), Command.NO_BODY));
            broker.call(commit);

            List<String> lines = log.of("commit refused");
            assertThat(lines).hasSize(1);
            assertThat(lines.get(0)).contains("group=[G]", "offset=[-1]", "peer=[10.0.0.9:40001]", "from 0 to 100");
        }
    }

    @Test
    void aRewindIsStoredUnlessAResetIsPending() {
        broker.call(new UpdateConsumerOffset("G", "T", 0, 42));

        Reply lower = broker.call(new UpdateConsumerOffset("G", "T", 0, 41));
        assertThat(broker.offsets.find("G", "T", 0)).hasValue(41);
        broker.offsets.reset("G", "T", 0, 10);
        Reply pending = broker.call(new UpdateConsumerOffset("G", "T", 0, 50));

        assertThat(lower.code()).isZero();
        assertThat(lower.remark()).isNull();
        assertThat(pending.code()).isZero();
        assertThat(pending.remark()).isEqualTo("Offset has been previously reset");
        assertThat(broker.offsets.find("G", "T", 0)).hasValue(10);
    }

    @Test
    void newGroupStartsAtTheFirstMessageOfANewQueueUnlessItOptsOut() {
        assertThat(broker.call(new QueryConsumerOffset("G", "T", 0, null)).ext())
                .isEqualTo(ExtFields.of("offset", "0"));
        assertThat(broker.call(new QueryConsumerOffset("G", "T", 0, true)).ext())
                .isEqualTo(ExtFields.of("offset", "0"));
        assertRefused(
                broker.call(new QueryConsumerOffset("G", "T", 0, false)),
                22,
                "Not found, do not set to zero, maybe this group boot first");
    }

    @Test
    void aNewGroupHasNoOffsetWhereMessagesWereDeletedAndStartsAtTheEndOfAnEmptyQueue() {
        broker.queues.queue("T", 0, 1, 100);

        assertRefused(
                broker.call(new QueryConsumerOffset("G", "T", 0, null)),
                22,
                "Not found, V3_0_6_SNAPSHOT maybe this group consumer boot first");
        assertThat(broker.call(new QueryConsumerOffset("G", "T", 1, null)).ext())
                .isEqualTo(ExtFields.of("offset", "0"));
        broker.queues.queue("T", 1, 7, 7);
        assertThat(broker.call(new QueryConsumerOffset("G", "T", 1, null)).ext())
                .isEqualTo(ExtFields.of("offset", "7"));
        assertThat(broker.call(new QueryConsumerOffset("G", "no", 0, null)).code())
                .isEqualTo(22);
    }

    @Test
    void failedOffsetQueryGetsNoResponseUntilTheClientTimesOut() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.queues.breakDown();

        ExtFields unknown = new QueryConsumerOffset("new", "T", 0, null).toExt();
        CompletableFuture<Reply> response = broker.callAsync(Command.request(14, 1, unknown, Command.NO_BODY));
        broker.scheduler.advance(Duration.ofSeconds(6));
        assertThat(response).isNotDone();
        broker.scheduler.advance(Duration.ofSeconds(1));
        assertThat(response.join().remark()).startsWith("QUERY_CONSUMER_OFFSET failed inside the server");
        assertThat(broker.call(new UpdateConsumerOffset("G", "T", 0, 43)).code())
                .isEqualTo(1);
        assertThat(broker.call(new QueryConsumerOffset("G", "T", 0, null)).ext())
                .isEqualTo(ExtFields.of("offset", "42"));
    }

    @Test
    void firstAccessToAQueueRunsOffTheEventLoop() {
        broker.queues.restart();
        assertThat(broker.call(new UpdateConsumerOffset("G", "T", 0, 42)).code())
                .isZero();
        assertThat(broker.lookups).isEqualTo(1);
        assertThat(broker.call(new QueryConsumerOffset("new", "T", 1, null)).code())
                .isZero();
        assertThat(broker.lookups).isEqualTo(2);
        broker.call(new UpdateConsumerOffset("G", "T", 0, 43));
        broker.call(new QueryConsumerOffset("new", "T", 1, null));
        assertThat(broker.lookups).isEqualTo(2);
    }

    @Test
    void fullLookupPoolDelaysTheErrorOfAnOffsetQuery() {
        broker.queues.restart();
        broker.lookupsAreFull = true;
        ExtFields query = new QueryConsumerOffset("G", "T", 0, null).toExt();
        CompletableFuture<Reply> response = broker.callAsync(Command.request(14, 1, query, Command.NO_BODY));
        broker.scheduler.advance(Duration.ofSeconds(6));
        assertThat(response).isNotDone();
        broker.scheduler.advance(Duration.ofSeconds(1));
        assertThat(response.join().code()).isEqualTo(2);
    }

    @Test
    void slaveGetsAllOffsetsInApacheRocketMqFormat() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.offsets.reset("H", "T", 1, 0);

        assertThat(text(broker.call(new GetAllConsumerOffset())))
                .endsWith("\"offsetTable\":{\"T@G\":{0:42},\"T@H\":{1:0}}}");
        broker.adminIsFull = true;
        assertThat(broker.call(new GetAllConsumerOffset()).code()).isEqualTo(2);
        assertThat(broker.call(new UpdateConsumerOffset("G", "T", 0, 43)).code())
                .isZero();
    }
}
