package io.pharos.broker.send.producer;

import static io.pharos.broker.MessagingFixture.body;
import static io.pharos.broker.MessagingFixture.bytes;
import static io.pharos.broker.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MessagingFixture;
import io.pharos.broker.client.session.RetryGroups.Retry;
import io.pharos.broker.consume.pull.PullSettings;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests retries and dead letters, both by send-back and by a send to the retry topic. */
class RetryingTest {
    private static final String DELAYED = "SCHEDULE_TOPIC_XXXX";

    @TempDir
    private Path folder;

    private MessagingFixture broker;

    @BeforeEach
    void open() throws Exception {
        broker = new MessagingFixture(folder);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private MessageRecord stored(int reconsumeTimes) throws IOException {
        SendMessage first = message("T", "KEYS\u0001k\u0002", "body");
        Reply reply = broker.ask(new SendMessage(
                first.form(),
                first.producerGroup(),
                "T",
                "",
                4,
                0,
                0,
                5,
                7,
                first.properties(),
                reconsumeTimes,
                false,
                null,
                false,
                bytes("body")));
        assertThat(reply.code()).isZero();
        return broker.records("T", 0).get(broker.records("T", 0).size() - 1);
    }

    private Reply sendBack(long offset, int level, @Nullable Integer max) {
        return sendBack(offset, "g", level, max);
    }

    private Reply sendBack(long offset, String group, int level, @Nullable Integer max) {
        return broker.ask(new SendBack(offset, group, level, null, null, false, max));
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 3", "2, 0, 5", "0, 7, 7", "2, 7, 7", "15, 0, 18"})
    void retryDelayGrowsUnlessALevelIsRequested(int times, int requested, int level) throws Exception {
        MessageRecord failed = stored(times);
        assertThat(sendBack(failed.physicalOffset(), requested, null).code()).isZero();

        MessageRecord waiting = broker.records(DELAYED, level - 1).get(0);
        assertThat(body(waiting)).isEqualTo("body");
        assertThat(waiting.reconsumeTimes()).isEqualTo(times + 1);
        assertThat(waiting.preparedOffset()).isEqualTo(Origin.SEND_BACK.mark(0));
        assertThat(MessageProperties.parse(waiting.properties()))
                .containsEntry("REAL_TOPIC", "%RETRY%g")
                .containsEntry("RETRY_TOPIC", "T")
                .containsEntry("KEYS", "k")
                .containsEntry("ORIGIN_MESSAGE_ID", MessageId.text(MessagingFixture.HOST, failed.physicalOffset()));
        assertThat(broker.heard).endsWith("back g T");
        assertThat(broker.topics.find("%DLQ%g")).isNull();
    }

    @ParameterizedTest
    @CsvSource({"16, 0, -1, 1", "3, 0, 3, 1", "0, -1, -1, 1", "0, 0, -1, 0"})
    void messageBecomesADeadLetterAfterTheLastRetryOrWithoutRetries(int times, int level, int max, int queues)
            throws Exception {
        broker.retry = new Retry(queues, 16, false);
        MessageRecord failed = stored(times);
        assertThat(sendBack(failed.physicalOffset(), level, max < 0 ? null : (Integer) max)
                        .code())
                .isZero();

        assertThat(broker.records("%DLQ%g", 0))
                .extracting(MessagingFixture::body)
                .containsExactly("body");
        assertThat(broker.heard).endsWith("dead g T");
    }

    @Test
    void nulInPropertiesIsRemovedFromTheRetry() throws Exception {
        MessageRecord failed = stored(0);
        MessagingFixture.zeroKey(folder);
        assertThat(sendBack(failed.physicalOffset(), 0, null).code()).isZero();

        MessageRecord waiting = broker.records(DELAYED, 2).get(0);
        assertThat(body(waiting)).isEqualTo("body");
        assertThat(waiting.properties()).doesNotContain("KEYS", "\0");
    }

    @Test
    void sendToTheRetryTopicMayHaveNulInItsProperties() throws Exception {
        assertThat(broker.ask(message("%RETRY%g", "KEYS\u0001k\0\u0002", "body"))
                        .code())
                .isZero();
        assertThat(MessageProperties.parse(broker.records("%RETRY%g", 0).get(0).properties()))
                .containsEntry("KEYS", "k");
    }

    @Test
    void sendBackIsAcknowledgedAfterTheFlush() throws Exception {
        try (MessagingFixture sync =
                new MessagingFixture(folder.resolve("sync"), new PullSettings(true, 1_000, true, 100), true)) {
            sync.ask(message("T", "", "body"), sync.client).get();
            long failed = sync.records("T", 0).get(0).physicalOffset();
            for (int i = 0; i < 20; i++) {
                SendBack request = new SendBack(failed, "g", 0, null, null, false, null);
                assertThat(sync.ask(request, sync.client).get().code()).isZero();
                assertThat(sync.store.flushedTo()).isEqualTo(sync.store.logEnd());
            }
        }
    }

    @Test
    void theFirstTopicAndIdAreKeptThroughAllTries() throws Exception {
        MessageRecord first = stored(0);
        assertThat(sendBack(first.physicalOffset(), 0, null).code()).isZero();
        MessageRecord second = broker.records(DELAYED, 2).get(0);
        assertThat(sendBack(second.physicalOffset(), -1, null).code()).isZero();
        assertThat(MessageProperties.parse(broker.records("%DLQ%g", 0).get(0).properties()))
                .containsEntry("RETRY_TOPIC", "T")
                .containsEntry("ORIGIN_MESSAGE_ID", MessageId.text(MessagingFixture.HOST, first.physicalOffset()));
    }

    @Test
    void onlyWhatNeedsANewTopicWaitsForOneToBeCreated() throws Exception {
        MessageRecord failed = stored(0);
        assertThat(sendBack(failed.physicalOffset(), 0, null).code()).isZero();
        assertThat(broker.creations).hasValue(1);
        assertThat(sendBack(failed.physicalOffset(), 0, null).code()).isZero();
        assertThat(sentToRetryTopic(1, null).code()).isZero();
        assertThat(broker.creations).as("the retry topic is there").hasValue(1);
        assertThat(sentToRetryTopic(17, null).code()).isZero();
        assertThat(broker.creations).as("the first dead letter").hasValue(2);
        assertThat(sendBack(failed.physicalOffset(), -1, null).code()).isZero();
        assertThat(sentToRetryTopic(17, null).code()).isZero();
        assertThat(broker.creations).hasValue(2);
    }

    @Test
    void sendBackOfAnOffsetWithoutAMessageFails() throws Exception {
        MessageRecord failed = stored(0);
        long end = broker.store.logEnd();
        for (long offset : new long[] {failed.physicalOffset() + 1, end, Long.MAX_VALUE}) {
            Reply reply = sendBack(offset, 0, null);
            assertThat(reply.code()).isEqualTo(1);
            assertThat(reply.remark()).startsWith("look message by offset failed, " + offset);
        }
        assertThat(broker.store.logEnd()).isEqualTo(end);
    }

    @Test
    void aReadOnlyBrokerAcceptsSendBacks() throws Exception {
        MessageRecord failed = stored(0);
        broker.permission = 4;
        assertThat(sendBack(failed.physicalOffset(), 0, null).code()).isZero();
        assertThat(sendBack(failed.physicalOffset(), -1, null).code()).isZero();
        assertThat(broker.records("SCHEDULE_TOPIC_XXXX", 2)).hasSize(1);
        assertThat(broker.records("%DLQ%g", 0)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0, %RETRY%g", "-1, %DLQ%g"})
    void sendBackToAReadOnlyTopicIsRejected(int level, String topic) throws Exception {
        MessageRecord failed = stored(0);
        broker.topics.put(new TopicConfig(topic, 1, 1, 4, 0, false, "SINGLE_TAG", Map.of()));
        Reply refused = sendBack(failed.physicalOffset(), level, null);
        assertThat(refused.code()).isEqualTo(16);
        assertThat(refused.remark()).contains("the topic[" + topic + "] sending message is forbidden");
    }

    @Test
    void oneHostCannotUseUpTheTopicQuotaWithInventedGroups() throws Exception {
        MessageRecord failed = stored(0);
        for (int i = 0; i < MessagingFixture.MAX_TOPICS; i++) {
            String group = "g" + i;
            int level = i % 2 == 0 ? 0 : -1;
            assertThat(sendBack(failed.physicalOffset(), group, level, null).code())
                    .isZero();
            assertThat(sendBack(failed.physicalOffset(), group, level, null).code())
                    .isZero();
        }
        for (int level = -1; level <= 0; level++) {
            Reply refused = sendBack(failed.physicalOffset(), "g9", level, null);
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.remark()).startsWith("1 topics not created").contains("may have 5");
        }
        assertThat(sendBack(failed.physicalOffset(), "g0", 0, null).code()).isZero();
    }

    private Reply sentToRetryTopic(int times, @Nullable Integer max) {
        return broker.ask(new SendMessage(
                SendMessage.Form.SHORT,
                "CLIENT_INNER_PRODUCER",
                "%RETRY%g",
                "TBW102",
                4,
                0,
                0,
                5,
                7,
                MessageProperties.format(Map.of("RETRY_TOPIC", "T", "DELAY", "3")),
                times,
                false,
                max,
                false,
                bytes("body")));
    }

    @Test
    void onlyWhatIsStoredCountsAsSentBack() {
        assertThat(sentToRetryTopic(1, null).code()).isZero();
        assertThat(sentToRetryTopic(17, null).code()).isZero();
        assertThat(broker.heard).contains("back g T", "dead g T");
        broker.heard.clear();

        broker.store.close();
        assertThat(sentToRetryTopic(1, null).code()).isEqualTo(14);
        assertThat(sentToRetryTopic(17, null).code()).isEqualTo(14);
        assertThat(broker.heard).isEmpty();
    }

    @Test
    void aConsumerMaySendItToTheRetryTopicItselfUntilItIsDead() throws Exception {
        assertThat(sentToRetryTopic(16, null).code()).isZero();
        assertThat(broker.records(DELAYED, 2)).hasSize(1);
        assertThat(sentToRetryTopic(17, null).code()).isZero();
        assertThat(sentToRetryTopic(4, 3).code()).isZero();
        assertThat(broker.records("%DLQ%g", 0)).hasSize(2);
        assertThat(broker.records(DELAYED, 2)).hasSize(1);
        broker.retry = new Retry(1, 16, true);
        assertThat(sentToRetryTopic(1, null).code()).isZero();
        assertThat(broker.records("%DLQ%g", 0))
                .as("of a group whose queues are locked")
                .hasSize(3);
    }

    @Test
    void retryOfAForwardedMessageNamesTheTopicThatItWasConsumedFrom() throws Exception {
        String forwarded = "RETRY_TOPIC\1Earlier\2ORIGIN_MESSAGE_ID\1earlier\2";
        Message stored = new Message("T", 0, 0, 0, 1, MessagingFixture.HOST, 0, 0, forwarded, bytes("body"));
        long offset = broker.store.append(stored, false).join().physicalOffset(0);

        assertThat(sendBack(offset, 1, null).code()).isZero();

        assertThat(MessageProperties.parse(broker.records(DELAYED, 0).get(0).properties()))
                .containsEntry("RETRY_TOPIC", "T")
                .containsEntry("ORIGIN_MESSAGE_ID", MessageId.text(MessagingFixture.HOST, offset));
    }
}
