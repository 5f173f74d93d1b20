package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.broker.consume.pull.PullProgress;
import io.pharos.broker.consume.pull.PullSettings;
import io.pharos.broker.send.delay.DelayedMessages;
import io.pharos.broker.send.delay.WaitingRoom;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.FakeQueues;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.TopicSettings;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The public entry points that work without a state log. The broker does not use them this way. */
@SuppressWarnings("deprecation")
class FileOnlyTablesTest {
    private final ManualClock clock = new ManualClock();

    @TempDir
    private Path directory;

    @Test
    void topicsWriteEachChangeToTheirFile() throws IOException {
        Path file = directory.resolve("topics.json");
        TopicSettings settings = new TopicSettings("c", "b", true, 8, true, true, "", 18);
        Topics topics = Topics.open(file, settings, FileOps.system(), clock);
        topics.createForSend("Kept", "", 4);
        topics.createForSend("Deleted", "", 4);
        topics.delete("Deleted");

        assertThat(Topics.open(file, settings, FileOps.system(), clock).all())
                .containsKey("Kept")
                .doesNotContainKey("Deleted");
    }

    @Test
    void groupsWriteEachChangeToTheirFile() throws IOException {
        Path file = directory.resolve("groups.json");
        Groups.open(file, true, FileOps.system(), clock).put(GroupConfig.of("g"));

        assertThat(Groups.open(file, true, FileOps.system(), clock).find("g")).isEqualTo(GroupConfig.of("g"));
    }

    @Test
    void offsetsWriteResetsAndDeletionsToTheirFile() throws IOException {
        Path file = directory.resolve("offsets.json");
        FakeQueues queues = new FakeQueues().queue("T", 0, 0, 100);
        Offsets offsets = Offsets.open(file, FileOps.system(), queues, clock, 100);
        offsets.reset("G", "T", 0, 30);
        offsets.reset("H", "T", 0, 40);
        offsets.deleteGroup("H");

        Offsets reopened = Offsets.open(file, FileOps.system(), queues, clock, 100);
        assertThat(reopened.of("G", "T")).isEqualTo(Map.of(0, 30L));
        assertThat(reopened.of("H", "T")).isEmpty();
    }

    @Test
    void pullsCommitAndFollowAResetWithAProgramsOwnProgress() throws IOException {
        try (MessagingFixture broker =
                new MessagingFixture(directory, new PullSettings(true, 1_000, true, 100), false, PullProgress.class)) {
            broker.ask(MessagingFixture.message("T", "", "body"));

            broker.ask(committingPullAt(1));
            assertThat(broker.offsets.find("g", "T", 0)).hasValue(1);

            broker.offsets.reset("g", "T", 0, 0);
            assertThat(broker.ask(committingPullAt(1)).remark()).isEqualTo("OFFSET_RESET");
            assertThat(broker.ask(committingPullAt(0)).remark()).isEqualTo("FOUND");
            assertThat(broker.offsets.findReset("g", "T", 0)).isEmpty();
        }
    }

    private static PullMessage committingPullAt(long offset) {
        int flags = PullMessage.SUBSCRIPTION | PullMessage.COMMIT;
        return new PullMessage(false, "g", "T", 0, offset, 32, flags, offset, 0, null, 0, "TAG", null);
    }

    @Test
    void delayedMessagesAreDeliveredAndTheProgressIsSaved() throws Exception {
        Host host = Host.parse("127.0.0.1:10911");
        DelayLevels levels = DelayLevels.parse("1s");
        Path file = directory.resolve("delayOffset.json");
        ManualScheduler scheduler = new ManualScheduler(clock);
        StoreSettings settings = StoreSettings.in(directory, host).withSizes(1 << 20, 1_000);
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 1 << 20, clock, (topic, queueId, next) -> {})) {
            Message message = new Message("T", 0, 0, 0, 5, host, 0, 0, "DELAY\u00011\u0002", ByteBuffer.allocate(1));
            store.append(new WaitingRoom(levels).enter(message), false).get();
            DelayedMessages delayed = DelayedMessages.open(store, levels, file, topic -> 1, clock, scheduler);
            delayed.start();
            scheduler.advance(Duration.ofSeconds(1));
            store.log().flush();

            assertThat(store.maxOffset("T", 0)).isEqualTo(1);
            assertThat(delayed.saveLast()).isTrue();
            assertThat(DelayedMessages.open(store, levels, file, topic -> 1, clock, scheduler)
                            .waiting())
                    .isZero();
        }
    }
}
