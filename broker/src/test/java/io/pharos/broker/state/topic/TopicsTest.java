package io.pharos.broker.state.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.MasterLog;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.state.offset.MemoryFileOps;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicsTest {
    private static final Path FILE = Path.of("/store/config/topics.json");

    private final MemoryFileOps files = new MemoryFileOps();
    private final ManualClock clock = new ManualClock();
    private final List<String> changed = new ArrayList<>();

    @TempDir
    private Path directory;

    private MasterLog log;
    private Topics topics;

    @BeforeEach
    void openEmpty() throws IOException {
        log = new MasterLog(directory, clock);
        open(true);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private Topics open(boolean autoCreate) throws IOException {
        return open(new TopicSettings("c", "b", autoCreate, 8, true, false, "TRACE", 18), TableQuota.UNLIMITED);
    }

    /** Restarts after a crash. */
    private Topics open(TopicSettings settings, TableQuota quota) throws IOException {
        topics = log.start(() -> log.openTopics(FILE, settings, files, quota));
        topics.onChange(changed::add);
        return topics;
    }

    private static TopicConfig topic(String name, int queues) {
        return topic(name, queues, 6, Map.of());
    }

    private static TopicConfig topic(String name, int queues, int permission, Map<String, String> attributes) {
        return new TopicConfig(name, queues, queues, permission, 0, false, "SINGLE_TAG", attributes);
    }

    @Test
    void aRefusedChangeDoesNotReopenAReadOnlyTopic() {
        Duration grace = Duration.ofSeconds(30);
        TopicConfig readOnly = topic("A", 1, 4, Map.of());
        topics.putAll(List.of(topic("A", 1)));
        topics.putAll(List.of(readOnly));
        assertThat(topics.becameReadOnlyWithin("A", grace)).isTrue();
        clock.advance(grace);

        assertThatThrownBy(() -> topics.putAll(List.of(topic("A", 1), readOnly), changes -> {
                    throw new RequestFailed(16, "not an operator");
                }))
                .isInstanceOf(RequestFailed.class);

        assertThat(topics.becameReadOnlyWithin("A", grace)).isFalse();
    }

    @Test
    void systemTopicsExistFromStartup() throws IOException {
        assertThat(topics.systemTopics())
                .contains("TBW102", "BenchmarkTest", "SELF_TEST_TOPIC", "c", "b", "TRACE", "c_REPLY_TOPIC");
        assertThat(topics.all().keySet()).containsAll(topics.systemTopics());
        assertThat(topics.find("c")).extracting(TopicConfig::permission).isEqualTo(7);
        assertThat(topics.find("b")).extracting(TopicConfig::permission).isEqualTo(1);
        long version = topics.table().dataVersion().counter();
        assertThat(open(true).table().dataVersion().counter()).isEqualTo(version);
    }

    @Test
    void systemTopicsFollowTheSettingsAfterARestart() throws IOException {
        TopicSettings others = new TopicSettings("c", "b", true, 16, false, true, "TRACE", 18);
        Topics later = open(others, TableQuota.UNLIMITED);
        assertThat(later.createForSend("A", "TBW102", 100)).isEqualTo(topic("A", 16));
        assertThat(later.find("c")).extracting(TopicConfig::permission).isEqualTo(1);
        assertThat(later.find("b")).extracting(TopicConfig::permission).isEqualTo(7);
    }

    @Test
    void delayTopicKeepsAQueueForEveryEarlierLevel() throws IOException {
        for (int levels : List.of(20, 5)) {
            TopicSettings others = new TopicSettings("c", "b", true, 8, true, false, "TRACE", levels);
            assertThat(open(others, TableQuota.UNLIMITED).writeQueues("SCHEDULE_TOPIC_XXXX"))
                    .isEqualTo(20);
        }
    }

    @Test
    void retryTopicHasNoMoreQueuesThanNameServersAccept() {
        assertThat(topics.createForRetry("%RETRY%g", 2_000_000)).isEqualTo(topic("%RETRY%g", 65_535));
    }

    @Test
    void changeIsReportedOnceAndSurvivesACrashBeforeTheSnapshot() throws IOException {
        topics.put(topic("T", 4));
        long version = topics.table().dataVersion().counter();
        topics.put(topic("T", 4));

        assertThat(topics.table().dataVersion().counter()).isEqualTo(version);
        assertThat(changed).containsExactly("T");
        assertThat(open(true).find("T")).isEqualTo(topic("T", 4));
        assertThat(files.text(FILE)).doesNotContain("\"topicName\":\"T\"");
        assertThat(topics.delete("T")).isEqualTo(topic("T", 4));
        assertThat(changed).containsExactly("T", "T");
        assertThat(topics.delete("T")).isNull();
        assertThat(open(true).find("T")).isNull();
    }

    @Test
    void aMessageCreatesATopicByItsTemplate() {
        topics.put(topic("Wide", 16, 7, Map.of()));
        topics.put(topic("Plain", 16));

        assertThat(topics.createForSend("A", "TBW102", 4)).isEqualTo(topic("A", 4));
        assertThat(topics.createForSend("B", "TBW102", 100)).isEqualTo(topic("B", 8));
        assertThat(topics.createForSend("C", "Wide", 100)).isEqualTo(topic("C", 16));
        assertThat(topics.createForSend("D", "", 0)).isEqualTo(topic("D", 1));
        assertThat(topics.createForSend("Plain", "none", 1)).isEqualTo(topic("Plain", 16));
        assertRefused(
                () -> topics.createForSend("E", "Plain", 4),
                17,
                "topic[E] not exist, apply first please! The template[Plain] creates none.");
        assertRefused(
                () -> topics.createForSend("E", "none", 4),
                17,
                "topic[E] not exist, apply first please! The template[none] creates none.");
        assertThat(topics.find("E")).isNull();
    }

    @Test
    void withoutAutomaticCreationOnlyRetryTopicsAreCreated() throws IOException {
        topics.put(topic("Wide", 16, 7, Map.of()));
        Topics closed = open(false);

        for (String template : List.of("TBW102", "Wide", "c", "")) {
            assertRefused(
                    () -> closed.createForSend("A", template, 4),
                    17,
                    "topic[A] not exist, apply first please! autoCreateTopicEnable is false on this broker.");
        }
        assertThat(closed.find("TBW102")).extracting(TopicConfig::permission).isEqualTo(6);
        assertThat(closed.createForRetry("%RETRY%g", 0)).isEqualTo(topic("%RETRY%g", 1));
        assertThat(closed.createForRetry("%RETRY%g", 5)).isEqualTo(topic("%RETRY%g", 1));
    }

    @Test
    void forbiddenCreationIsRejectedWhileAnotherTopicIsWritten() throws IOException {
        Topics closed = open(false);
        AtomicInteger refused = new AtomicInteger();
        closed.onChange(name -> {
            CompletableFuture<TopicConfig> sender =
                    CompletableFuture.supplyAsync(() -> closed.createForSend("A", "TBW102", 4));
            assertThat(sender)
                    .failsWithin(Duration.ofSeconds(20))
                    .withThrowableThat()
                    .withMessageContaining("topic[A] not exist");
            refused.incrementAndGet();
        });

        closed.put(topic("T", 4));

        assertThat(refused).hasPositiveValue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a/b | 4 | 6 | SINGLE_TAG | topic [a/b] may only have the characters a-z A-Z 0-9 % _ -",
                "TBW102 | 4 | 6 | SINGLE_TAG | The topic[TBW102] is conflict with system topic.",
                "c | 4 | 6 | SINGLE_TAG | The topic[c] is conflict with system topic.",
                "T | -1 | 6 | SINGLE_TAG | topic[T] has -1 read and -1 write queues; 0 to 65535 are possible",
                "T | 4 | 16 | SINGLE_TAG | topic[T] has the permission 16; it is the sum of 4 to read and 2 to write",
                "T | 4 | -1 | SINGLE_TAG | topic[T] has the permission -1; it is the sum of 4 to read and 2 to write",
                "T | 4 | 6 | NONE | topic[T] has the topicFilterType[NONE]; it is one of [MULTI_TAG, SINGLE_TAG]"
            })
    void invalidTopicIsRejectedWithTheReason(String name, int queues, int permission, String filter, String refusal) {
        TopicConfig wrong = new TopicConfig(name, queues, queues, permission, 0, false, filter, Map.of());
        long version = topics.table().dataVersion().counter();

        assertRefused(() -> topics.putAll(List.of(topic("Good", 1), wrong)), 29, refusal.replace("% _", "% | _"));

        assertThat(topics.find("Good")).isNull();
        assertThat(topics.table().dataVersion().counter()).isEqualTo(version);
    }

    @Test
    void onlySupportedAttributesAreAccepted() {
        topics.put(topic("T", 4, 6, Map.of("+message.type", "FIFO")));
        topics.put(topic("T", 5, 6, Map.of()));

        assertThat(topics.find("T")).isEqualTo(topic("T", 5, 6, Map.of("message.type", "FIFO")));
        assertRefused(
                () -> topics.put(topic("T", 5, 6, Map.of("+cleanup.policy", "COMPACTION"))),
                29,
                "topic[T]: attribute[cleanup.policy] refused: it cannot be [COMPACTION] on this broker, but one of"
                        + " [DELETE]");
    }

    @Test
    void topicsThatNameServersHaveAsOrderedAreMarkedForGood() throws IOException {
        topics.putAll(List.of(topic("A", 4), topic("B", 4), topic("C", 4)));
        topics.order(Set.of("A"));
        changed.clear();
        long version = topics.table().dataVersion().counter();

        topics.order(Set.of("A", "B", "gone"));
        topics.order(Set.of("A", "B", "gone"));
        topics.order(Set.of());

        assertThat(changed).containsExactly("B");
        assertThat(topics.table().dataVersion().counter()).isEqualTo(version + 1);
        assertThat(open(true).all().values().stream().filter(TopicConfig::order).map(TopicConfig::name))
                .containsExactly("A", "B");
    }

    @Test
    void aChangeThatTheLogRefusesHasNoEffect() throws IOException {
        topics.put(topic("T", 4));
        Map<String, TopicConfig> before = topics.all();
        changed.clear();
        log.store().log().fence("no master");

        assertRefused(() -> topics.put(topic("T", 9)), 14, "change not stored: no master");
        assertRefused(() -> topics.createForSend("New", "TBW102", 1), 14, "change not stored: no master");
        assertRefused(() -> topics.delete("T"), 14, "change not stored: no master");

        assertThat(changed).isEmpty();
        assertThat(topics.all()).isEqualTo(before);
        assertThat(open(true).all()).isEqualTo(before);
    }

    @Test
    void aFailedSnapshotLosesNoChange() throws IOException {
        for (int step = 0; step < 6; step++) {
            topics.put(topic("T", step + 1));
            files.failAfter(step);
            assertThatThrownBy(log::snapshot).isInstanceOf(IOException.class);
            files.repair();
            assertThat(open(true).find("T")).isEqualTo(topic("T", step + 1));
        }
    }

    @Test
    void corruptFileFallsBackToItsLastValidGeneration() throws IOException {
        topics.put(topic("T", 4));
        log.snapshot();
        files.put(FILE, "{\"topicConfigTable\":{\"T\":");

        assertThat(open(true).find("T")).isEqualTo(topic("T", 4));
    }

    @Test
    void topicsAreNotForgottenWhenNoCopyCanBeRead() {
        topics.put(topic("T", 4));
        files.corruptAll();

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> open(true))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(FILE.toString(), "to start without topics");
        }
    }

    @Test
    void apacheFileIsLoadedAndWrittenBackWithAllItsFields() throws IOException {
        files.put(FILE, """
            {
            	"dataVersion":{
            		"counter":7,
            		"stateVersion":0,
            		"timestamp":1700000000000
            	},
            	"topicConfigTable":{
            		"Orders":{
            			"attributes":{"message.type":"MIXED"},
            			"order":true,
            			"perm":4,
            			"readQueueNums":3,
            			"topicFilterType":"SINGLE_TAG",
            			"topicName":"Orders",
            			"topicSysFlag":2,
            			"writeQueueNums":2,
            			"tier":{"days":[1,2]}
            		},
            		"Old":{
            			"topicName":"Old",
            			"tier":null
            		}
            	}
            }
            """);

        Topics loaded = open(true);

        assertThat(loaded.table().dataVersion().counter()).isEqualTo(8);
        assertThat(loaded.find("Orders"))
                .isEqualTo(new TopicConfig("Orders", 3, 2, 4, 2, true, "SINGLE_TAG", Map.of("message.type", "MIXED")));
        assertThat(loaded.find("Old")).isEqualTo(topic("Old", 16));
        loaded.put(topic("Orders", 5));
        loaded.delete("Old");
        log.snapshot();
        assertThat(files.text(FILE))
                .contains("\"topicName\":\"Orders\",\"topicSysFlag\":0,\"writeQueueNums\":5,\"tier\":{\"days\":[1,2]}}")
                .contains("\"attributes\":{\"message.type\":\"MIXED\"}")
                .doesNotContain("null");
    }

    @Test
    void threadsThatCreateTheSameTopicGetTheSameOne() throws IOException {
        List<TopicConfig> created = IntStream.range(0, 64)
                .parallel()
                .mapToObj(i -> topics.createForSend("T" + i % 4, "TBW102", 1 + i % 8))
                .toList();

        for (int i = 0; i < 64; i++) {
            assertThat(created.get(i)).isEqualTo(topics.find("T" + i % 4));
        }
        Map<String, TopicConfig> before = topics.all();
        assertThat(open(true).all()).isEqualTo(before);
    }

    @Test
    void creatorThatFillsTheTableLeavesAReserveForOthers() throws Exception {
        MemoryBudget memory = MemoryBudget.unlimited();
        Topics limited = open(
                new TopicSettings("c", "b", true, 8, true, true, "", 18),
                new TableQuota(160, memory.open("topics", MemoryBudget.Kind.STORED, 1)));
        BiConsumer<String, String> create = (user, name) -> {
            memory.creationRequests().note("topics", name, user);
            limited.put(topic(name, 1));
        };
        int free = 160 - limited.all().size();
        IntStream.range(0, free).forEach(n -> create.accept("user big", "big" + n));

        assertThatThrownBy(() -> create.accept("user big", "more"))
                .hasMessageContaining("creator[user big] has " + free);
        create.accept("user small", "small");
        limited.delete("big0");
        assertThat(memory.limits())
                .flatMap(limit -> limit.warning().stream().toList())
                .containsExactly(
                        "is at 100% of its limit of 160 topics, and creator[user big] has " + (free - 1) + " of them");
    }

    @Test
    void creatorThatFillsTheNameServersLeavesAReserveForOthers() throws Exception {
        MemoryBudget memory = MemoryBudget.unlimited();
        TableQuota quota = new TableQuota(10_000, memory.open("topics", MemoryBudget.Kind.STORED, 1));
        Topics limited = open(new TopicSettings("c", "b", true, 8, true, true, "", 18), quota);
        AtomicLong elsewhere = new AtomicLong(100 - limited.all().size());
        quota.share(() -> new RouteUsage(elsewhere.get() + limited.all().size(), 160));
        BiConsumer<String, String> create = (user, name) -> {
            memory.creationRequests().note("topics", name, user);
            limited.put(topic(name, 1));
        };
        IntStream.range(0, 60).forEach(n -> create.accept("user big", "big" + n));

        assertThatThrownBy(() -> create.accept("user big", "more"))
                .hasMessageContainingAll("name server", "creator[user big] has 60");
        create.accept("user small", "small");
        assertThat(memory.limits())
                .flatMap(limit -> limit.warning().stream().toList())
                .singleElement()
                .asString()
                .contains("name server's routes", "creator[user big]");
        elsewhere.addAndGet(1_000);
        limited.createForRetry("%DLQ%big", 1);
        limited.put(topic("big0", 2));
    }

    @Test
    void theHeapLimitRefusesNewTopicsButNoChanges() throws Exception {
        TopicSettings settings = new TopicSettings("c", "b", true, 8, true, true, "", 18);
        int max = open(settings, TableQuota.UNLIMITED).all().size() + 1;
        Topics limited = open(settings, new TableQuota(max));

        assertThatThrownBy(() -> limited.put(topic("L".repeat(65), 1))).hasMessageContaining("PHAROS_HEAP");
        limited.put(topic("T", 1));
        assertThatThrownBy(() -> limited.createForSend("U", "", 1)).hasMessageContaining("its heap allows " + max);

        Topics overfull = open(settings, new TableQuota(1));
        overfull.put(topic("T", 2));
        assertThat(overfull.writeQueues("T")).isEqualTo(2);
    }

    @Test
    void numberOfTopicsIsLimited() {
        List<TopicConfig> many =
                IntStream.range(0, 250_000).mapToObj(i -> topic("T" + i, 1)).toList();
        int before = topics.all().size();

        assertRefused(
                () -> topics.putAll(many),
                1,
                "250000 topics not created: this broker has " + before
                        + " topics and allows at most 250000; delete unused ones");
    }

    private static void assertRefused(Runnable change, int code, String remark) {
        assertThatThrownBy(change::run)
                .isInstanceOfSatisfying(
                        RequestFailed.class,
                        failure -> assertThat(failure.code()).isEqualTo(code))
                .hasMessage(remark);
    }
}
