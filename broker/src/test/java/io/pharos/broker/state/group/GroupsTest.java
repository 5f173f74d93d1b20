package io.pharos.broker.state.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.MasterLog;
import io.pharos.broker.state.offset.MemoryFileOps;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupsTest {
    private static final Path FILE = Path.of("/store/config/subscriptionGroup.json");

    private final MemoryFileOps files = new MemoryFileOps();
    private final ManualClock clock = new ManualClock();

    @TempDir
    private Path directory;

    private MasterLog log;
    private Groups groups;

    @BeforeEach
    void openEmpty() throws IOException {
        log = new MasterLog(directory, clock);
        open(true);
    }

    @AfterEach
    void close() {
        log.close();
    }

    /** Restarts after a crash. */
    private Groups open(boolean autoCreate) throws IOException {
        groups = log.start(() -> log.openGroups(FILE, autoCreate, files));
        return groups;
    }

    private static GroupConfig group(String name, String members) {
        String body = "{\"groupName\":\"" + name + "\"" + members + "}";
        return GroupConfig.decode(ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void toolGroupsExistFromStartup() throws IOException {
        assertThat(groups.find("TOOLS_CONSUMER")).isEqualTo(GroupConfig.of("TOOLS_CONSUMER"));
        assertThat(groups.isSystem("TOOLS_CONSUMER")).isTrue();
        assertThat(groups.isSystem("CID_RMQ_SYS_x")).isTrue();
        long version = groups.table().dataVersion().counter();
        assertThat(open(true).table().dataVersion().counter()).isEqualTo(version);
    }

    @Test
    void aChangeIsOnTheDiskWhenTheMethodReturns() throws IOException {
        List<Groups.Change> changes = groups.putAll(List.of(group("g", ",\"retryMaxTimes\":3"), GroupConfig.of("h")));

        assertThat(changes).extracting(Groups.Change::before).containsExactly(null, null);
        assertThat(open(true).find("g")).isEqualTo(group("g", ",\"retryMaxTimes\":3"));
        assertThat(groups.putAll(List.of(GroupConfig.of("h")))).isEmpty();
        assertThat(groups.delete("g")).isNotNull();
        assertThat(groups.delete("g")).isNull();
        assertThat(open(true).find("g")).isNull();
    }

    @Test
    void usingAGroupCreatesItWhereThatIsAllowed() throws IOException {
        groups.createAll(List.of("new"));
        assertThat(groups.find("new")).isEqualTo(GroupConfig.of("new"));
        Groups closed = open(false);

        closed.createAll(List.of("new", "CID_RMQ_SYS_x"));
        assertThat(closed.find("new")).isEqualTo(GroupConfig.of("new"));
        assertThat(closed.find("CID_RMQ_SYS_x")).isNotNull();
        assertRefused(
                () -> closed.createAll(List.of("other")),
                26,
                "subscription group [other] does not exist, and autoCreateSubscriptionGroup is false on this broker");
        groups.autoCreate(true);
        assertRefused(
                () -> groups.createAll(List.of("../../x")),
                26,
                "group [../../x] may only have the characters a-z A-Z 0-9 % | _ -");
        assertThat(groups.find("../../x")).isNull();
    }

    @Test
    void invalidGroupIsRejectedWithItsWholeList() {
        GroupConfig good = GroupConfig.of("good");
        assertRefused(
                () -> groups.putAll(List.of(good, GroupConfig.of("a b"))),
                29,
                "group [a b] may only have the characters a-z A-Z 0-9 % | _ -");
        assertRefused(
                () -> groups.putAll(List.of(good, GroupConfig.of("x".repeat(121)))),
                29,
                "group [" + "x".repeat(120) + "...] must have 1 to 120 characters");
        assertRefused(
                () -> groups.putAll(List.of(good, group("g", ",\"attributes\":{\"+priority.factor\":\"101\"}"))),
                29,
                "group [g]: attribute[priority.factor] cannot be [101]; use a number from 0 to 100");
        assertRefused(
                () -> groups.put(group("g", ",\"more\":\"" + "x".repeat(70_000) + "\"")),
                29,
                "group [g] has 70023 characters of settings that this broker does not understand; it keeps 65536 at most");
        assertRefused(
                () -> groups.putAll(List.of(good, group("g", ",\"retryQueueNums\":65536"))),
                29,
                "group [g] has the retryQueueNums 65536; 0 to 65535 are possible");
        assertThat(groups.find("good")).isNull();
    }

    @Test
    void aChangeThatTheLogRefusesHasNoEffect() throws IOException {
        groups.put(GroupConfig.of("g"));
        groups.setReadable("g", "T", false);
        Map<String, GroupConfig> before = groups.all();
        log.store().log().fence("no master");

        String refusal = "change not stored: no master";
        assertRefused(() -> groups.put(group("g", ",\"retryMaxTimes\":3")), 14, refusal);
        assertRefused(() -> groups.delete("g"), 14, refusal);
        assertRefused(() -> groups.setReadable("g", "T", true), 14, refusal);

        assertThat(groups.all()).isEqualTo(before);
        assertThat(groups.mayRead("g", "T")).isFalse();
        assertThat(open(true).all()).isEqualTo(before);
    }

    @Test
    void corruptFileFallsBackToItsLastGenerationOrFailsStartup() throws IOException {
        groups.put(group("g", ",\"consumeEnable\":false"));
        log.snapshot();
        files.put(FILE, "{\"subscriptionGroupTable\":{\"g\":");
        assertThat(open(true).find("g")).isEqualTo(group("g", ",\"consumeEnable\":false"));

        files.corruptAll();

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> open(true))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(FILE.toString(), "to start without groups");
        }
    }

    @Test
    void apacheFileIsLoadedAndWrittenBackWithAllItsFields() throws IOException {
        String policy = "\"groupRetryPolicy\":{\"exponentialRetryPolicy\":{\"initial\":5000,\"max\":7200000,"
                + "\"multiplier\":2},\"type\":\"EXPONENTIAL\"}";
        files.put(
                FILE,
                "{\"dataVersion\":{\"counter\":7,\"stateVersion\":0,\"timestamp\":1700000000000},"
                        + "\"forbiddenTable\":{\"g\":{\"T\":4,\"U\":6}},\"subscriptionGroupTable\":{"
                        + "\"g\":{\"groupName\":\"g\",\"retryMaxTimes\":3," + policy + ",\"quota\":[1, 2]},"
                        + "\"old\":{\"groupName\":\"old\",\"consumeBroadcastEnable\":false}}}");

        Groups loaded = open(true);

        assertThat(loaded.find("g"))
                .isNotNull()
                .extracting(GroupConfig::retryMaxTimes)
                .isEqualTo(3);
        assertThat(loaded.find("old")).isEqualTo(group("old", ",\"consumeBroadcastEnable\":false"));
        assertThat(loaded.mayRead("g", "T")).isFalse();
        loaded.put(group("g", ",\"retryMaxTimes\":4," + policy));
        loaded.setReadable("g", "U", true);
        log.snapshot();
        assertThat(files.text(FILE))
                .contains("\"forbiddenTable\":{\"g\":{\"T\":4,\"U\":2}}")
                .contains(policy + ",\"groupSysFlag\":0")
                .contains("\"quota\":[1,2]")
                .contains("\"retryMaxTimes\":4");
    }

    @Test
    void readRestrictionsAreDeletedWithTheGroupOrTheTopic() throws IOException {
        groups.put(GroupConfig.of("g"));
        groups.put(GroupConfig.of("h"));
        assertThat(groups.setReadable("g", "T", false)).isTrue();
        assertThat(groups.setReadable("g", "T", false)).isFalse();
        groups.setReadable("g", "U", false);
        groups.setReadable("h", "T", false);
        assertThat(open(true).mayRead("g", "T")).isFalse();

        groups.forgetTopic("T");
        assertThat(groups.table().forbidden()).isEqualTo(Map.of("g", Map.of("U", 4)));
        groups.delete("g");

        assertThat(groups.table().forbidden()).isEmpty();
        assertThat(open(true).table().forbidden()).isEmpty();
    }

    @Test
    void threadsThatUseNewGroupsAtOnceAllFindThem() throws IOException {
        IntStream.range(0, 64).parallel().forEach(i -> groups.createAll(List.of("g" + i % 16)));

        assertThat(groups.all())
                .containsKeys(IntStream.range(0, 16).mapToObj(i -> "g" + i).toArray(String[]::new));
        Map<String, GroupConfig> before = groups.all();
        assertThat(open(true).all()).isEqualTo(before);
    }

    private static void assertRefused(Runnable change, int code, String remark) {
        assertThatThrownBy(change::run)
                .isInstanceOfSatisfying(
                        RequestFailed.class,
                        failure -> assertThat(failure.code()).isEqualTo(code))
                .hasMessage(remark);
    }
}
