package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testcluster.Directories;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics, groups, offsets and delay progress as commit log records, with their files as snapshots. */
class StateInLogTest {
    private static final String[] FORMAT_1 = {
        "maxHashSlotNum",
        "100",
        "maxIndexNum",
        "400",
        "messageDelayLevel",
        "1s 1s",
        "autoCreateSubscriptionGroup",
        "false"
    };

    @TempDir
    private Path folder;

    private BrokerRig rig;

    @BeforeEach
    void connect() throws IOException {
        rig = new BrokerRig();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private List<String> bodies(Broker broker, long offset) throws Exception {
        return BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", offset, 0)));
    }

    private String offset(Broker broker) throws Exception {
        return rig.ask(broker, new QueryConsumerOffset("consumers", "T", 0, false))
                .ext()
                .get("offset");
    }

    /** The archives are stores that the first release wrote; the killed one has its offset only in the journal. */
    @ParameterizedTest
    @ValueSource(strings = {"format-1-clean.zip", "format-1-killed.zip"})
    void storeOfFormat1OpensWhole(String archive) throws Exception {
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("/" + archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Files.createDirectories(folder.resolve(entry.getName()).getParent());
                    Files.copy(zip, folder.resolve(entry.getName()));
                }
            }
        }
        for (int start = 0; start < 2; start++) {
            Broker broker = rig.broker(folder, FORMAT_1);
            await().untilAsserted(() -> assertThat(rig.ask(broker, new GetMaxOffset("T", 0, true))
                            .ext()
                            .get("offset"))
                    .isEqualTo("5"));
            assertThat(bodies(broker, 4)).containsExactly("pending");
            assertThat(bodies(broker, 0)).startsWith("one", "two", "delivered", "three");
            assertThat(offset(broker)).isEqualTo("2");
            broker.close();
        }
    }

    @Test
    void logRestoresWhatOlderSnapshotsLack() throws Exception {
        Path store = folder.resolve("store");
        rig.broker(store).close();
        Directories.copy(store.resolve("config"), folder.resolve("old"));
        Broker first = rig.broker(store);
        rig.send(first, "Gone", "a", "");
        rig.ask(first, new DeleteTopicInBroker("Gone"));
        rig.send(first, "T", "once", "DELAY\u00011\u0002");
        assertThat(BrokerRig.bodies(rig.ask(first, BrokerRig.pull("T", 0, 30_000))))
                .containsExactly("once");
        rig.ask(first, new UpdateConsumerOffset("consumers", "T", 0, 1));
        first.close();
        Files.move(store.resolve("config"), folder.resolve("new"));
        Files.move(folder.resolve("old"), store.resolve("config"));

        Broker second = rig.broker(store, "autoCreateSubscriptionGroup", "false", "autoCreateTopicEnable", "false");

        assertThat(offset(second)).isEqualTo("1");
        assertThat(rig.ask(second, new GetTopicConfig("Gone", null)).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        rig.send(second, "T", "next", "DELAY\u00011\u0002");
        assertThat(BrokerRig.bodies(rig.ask(second, BrokerRig.pull("T", 1, 30_000))))
                .containsExactly("next");
    }

    @Test
    void unchangedStateWritesNothing() throws Exception {
        StoredFeatures files = open();
        files.topics().put(new TopicConfig("T", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()));
        files.offsets().commit("g", "T", 0, 0);
        files.offsets().note();
        files.state().snapshots().write();
        long end = files.store().logEnd();
        Map<Path, Object> before = contents(folder.resolve("config"));

        files.offsets().commit("g", "T", 0, 0);
        files.offsets().note();
        files.state().snapshots().write();

        assertThat(files.store().logEnd()).isEqualTo(end);
        assertThat(contents(folder.resolve("config"))).isEqualTo(before);
        assertThat(files.close()).isEmpty();
    }

    @Test
    void creatingATopicAppendsOnlyThatTopic() throws Exception {
        StoredFeatures files = open();
        files.topics()
                .putAll(IntStream.range(0, 2_000)
                        .mapToObj(i -> new TopicConfig("T" + i, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()))
                        .toList());
        long end = files.store().logEnd();
        Map<Path, Object> before = contents(folder.resolve("config"));

        files.topics().put(new TopicConfig("One", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()));

        assertThat(files.store().logEnd() - end).isBetween(100L, 500L);
        assertThat(contents(folder.resolve("config"))).isEqualTo(before);
        assertThat(files.close()).isEmpty();
        assertThat(Files.readString(folder.resolve("config/topics.json"))).contains("\"One\"", "\"T1999\"");
    }

    private StoredFeatures open() throws Exception {
        return new StoredFeatures(folder, new ManualClock());
    }

    private static Map<Path, Object> contents(Path directory) throws IOException {
        Map<Path, Object> contents = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
