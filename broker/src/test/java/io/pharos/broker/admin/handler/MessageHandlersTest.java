package io.pharos.broker.admin.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MessageHandlersTest {
    private static final Host HOST = Host.parse("10.0.0.1:10911");

    @TempDir
    private Path folder;

    private final ManualClock clock = new ManualClock();
    private MessageStore store;
    private RequestDispatcher dispatcher;

    @BeforeEach
    void open() throws Exception {
        StoreSettings settings = StoreSettings.in(folder, HOST).withSizes(1 << 20, 100);
        store = MessageStore.open(settings, ReadLimits.DEFAULT, 1 << 30, clock, (topic, queue, next) -> {});
        RequestTable.Builder table = RequestTable.builder();
        new MessageHandlers(store, () -> 50).enter(table, Runnable::run);
        dispatcher =
                new RequestDispatcher(table.build(), new LogLimiter(clock, "requests", Duration.ofSeconds(10), 20));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private Appended store(String body, Map<String, String> properties) {
        clock.advance(Duration.ofSeconds(10));
        return store.append(
                        new Message(
                                "T",
                                0,
                                0,
                                0,
                                0,
                                HOST,
                                0,
                                0,
                                MessageProperties.format(properties),
                                ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8))),
                        true)
                .join();
    }

    private Reply call(Request request) {
        Command command = Command.request(request.spec().code(), 1, request.toExt(), request.body());
        return dispatcher
                .dispatch(new FakeConnection(1, clock), command)
                .toCompletableFuture()
                .join();
    }

    private static List<String> bodies(Reply reply) {
        assertThat(reply.code()).as(String.valueOf(reply.remark())).isZero();
        List<String> bodies = new ArrayList<>();
        ByteBuffer records = reply.body();
        int at = records.position();
        while (at < records.limit()) {
            MessageRecord record = MessageRecord.at(records, at, records.limit());
            if (record == null) {
                throw new AssertionError("no record at " + at);
            }
            bodies.add(StandardCharsets.UTF_8.decode(record.body()).toString());
            at += record.size();
        }
        return bodies;
    }

    private static QueryMessage query(String key, int maxResults) {
        return new QueryMessage("T", key, maxResults, 0, Long.MAX_VALUE, null, null, false);
    }

    @Test
    void newestMessagesWithAKeyAreReturnedInLogOrder() {
        for (int i = 0; i < 4; i++) {
            Appended unused = store("m" + i, Map.of("KEYS", "a b" + i, "TAGS", "t" + i % 2));
        }
        Appended last = store("m4", Map.of("KEYS", "a b4", "TAGS", "t0"));
        Reply reply = call(query("a", 3));
        assertThat(bodies(reply)).containsExactly("m2", "m3", "m4");
        assertThat(QueryMessage.Answer.from(reply.ext()))
                .isEqualTo(new QueryMessage.Answer(clock.wallMillis(), last.physicalOffset(0)));
        assertThat(bodies(call(query("b1", 3)))).containsExactly("m1");
        assertThat(bodies(call(new QueryMessage("T", "t0", 9, 0, Long.MAX_VALUE, "T", "", false))))
                .containsExactly("m0", "m2", "m4");
    }

    @Test
    void aKeyThatSharesItsHashWithAnotherFindsItsOwnMessagesAlone() {
        assertThat("T#Aa").hasSameHashCodeAs("T#BB");
        Appended one = store("one", Map.of("KEYS", "Aa"));
        Appended other = store("other", Map.of("KEYS", "BB"));
        assertThat(one.physicalOffset(0)).isLessThan(other.physicalOffset(0));
        assertThat(bodies(call(query("Aa", 9)))).containsExactly("one");
        assertThat(bodies(call(query("BB", 9)))).containsExactly("other");
    }

    @Test
    void resultsAreLimitedByTheBroker() {
        for (int i = 0; i < 60; i++) {
            Appended unused = store("m" + i, Map.of("KEYS", "a"));
        }
        assertThat(bodies(call(query("a", 1000)))).hasSize(50).startsWith("m10").endsWith("m59");
    }

    @Test
    void queryByUniqueKeyReturnsUpToThirtyTwoWhateverIsRequested() {
        for (int i = 0; i < 40; i++) {
            Appended unused = store("m" + i, Map.of("UNIQ_KEY", "u"));
        }
        assertThat(bodies(call(new QueryMessage("T", "u", 1, 0, Long.MAX_VALUE, null, null, true))))
                .hasSize(32)
                .startsWith("m8")
                .endsWith("m39");
    }

    @Test
    void storeTimesBoundAQuery() {
        long before = clock.wallMillis();
        for (int i = 0; i < 5; i++) {
            Appended unused = store("m" + i, Map.of("KEYS", "a"));
        }
        assertThat(bodies(call(new QueryMessage("T", "a", 32, before + 20_000, before + 40_000, null, null, false))))
                .containsExactly("m1", "m2", "m3");
        assertNotFound(call(new QueryMessage("T", "a", 32, before, before + 9_999, null, null, false)));
    }

    @Test
    void unknownKeyGetsApacheRocketMqsError() {
        assertNotFound(call(query("a", 32)));
        Appended unused = store("m", Map.of("KEYS", "a"));
        assertNotFound(call(query("b", 32)));
        assertNotFound(call(query("a", 0)));
        assertNotFound(call(query("a", -1)));
        assertNotFound(call(new QueryMessage("other", "a", 32, 0, Long.MAX_VALUE, null, null, false)));
    }

    private static void assertNotFound(Reply reply) {
        assertThat(reply.code()).isEqualTo(22);
        assertThat(reply.remark()).isEqualTo("can not find message, maybe time range not correct");
        assertThat(reply.body().hasRemaining()).isFalse();
    }

    @Test
    void aMessageIsSeenByItsOffsetInTheLog() {
        Appended first = store("one", Map.of());
        Appended second = store("two", Map.of());
        Reply reply = call(new ViewMessageById("T", second.physicalOffset(0)));
        assertThat(bodies(reply)).containsExactly("two");
        assertThat(reply.ext()).isEqualTo(ExtFields.EMPTY);
        assertThat(bodies(call(new ViewMessageById(null, first.physicalOffset(0)))))
                .containsExactly("one");
    }

    @Test
    void bytesThatAreNoMessageAreNotShown() {
        Appended stored = store("one", Map.of());
        for (long offset : new long[] {-1, stored.physicalOffset(0) + 1, store.logEnd(), Long.MAX_VALUE}) {
            Reply reply = call(new ViewMessageById("T", offset));
            assertThat(reply.code()).isEqualTo(1);
            assertThat(reply.remark()).isEqualTo("can not find message by the offset, " + offset);
        }
    }
}
