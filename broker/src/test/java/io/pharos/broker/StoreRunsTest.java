package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.state.registration.RegistrationFeature;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.StoreId;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 has a copy of the stopped broker 0, and no name server has seen the two run together. */
@Tag(Tags.INTEGRATION)
class StoreRunsTest {
    @TempDir
    private Path directory;

    private GroupRig group;

    @BeforeEach
    void copyTheStore() throws Exception {
        group = new GroupRig(directory, false);
        serve(0, "b");
        group.copy(0, 1);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private Broker start(int number, String name) throws Exception {
        return group.start(number, "brokerName", name, "maxHashSlotNum", "100", "maxIndexNum", "400");
    }

    private Broker accepted(int number, String name) throws Exception {
        Broker broker = start(number, name);
        await().until(() -> !broker.features()
                .feature(RegistrationFeature.class)
                .nameServers()
                .registeredWith()
                .isEmpty());
        return broker;
    }

    private void serve(int number, String name) throws Exception {
        try (Broker broker = accepted(number, name)) {
            group.sendUntilStored(broker, "on " + number);
        }
    }

    private void assertRefused(int number, String name) throws Exception {
        try (Broker copy = start(number, name)) {
            await().untilAsserted(() -> assertThat(group.info(copy).toString()).contains("copy of the store of"));
        }
    }

    private List<String> members() {
        return group.roster().groups().stream()
                .filter(entry -> entry.state() == RosterEntry.State.MEMBER)
                .map(RosterEntry::name)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "clone"})
    void copyThatBootsFirstIsRefusedUntilAnOperatorChoosesIt(String name) throws Exception {
        serve(0, "b");
        group.nameServer().stop();
        group.nameServer().start();

        assertRefused(1, name);
        serve(0, "b");

        Files.delete(group.directory(1).resolve(StoreId.COPY_FILE));
        serve(1, name);
        serve(1, name);
        assertThat(members()).containsExactly(name);
        assertRefused(0, "b");
    }

    @Test
    void snapshotAtItsOwnAddressIsARestoreAndCanMoveAfterwards() throws Exception {
        serve(0, "b");
        group.wipe(0);
        Files.move(group.directory(1), group.directory(0));
        serve(0, "b");

        Files.move(group.directory(0), group.directory(2));
        serve(2, "renamed");
        assertThat(members()).containsExactly("renamed");
    }

    /** Pharos 1.1.0 has accepted the copy as a second group, and has listed no runs. */
    @Test
    void copyWithMessagesOfItsOwnFromAnEarlierReleaseKeepsServing() throws Exception {
        group.copy(0, 2);
        forgetTheRoster("first");
        serve(1, "twin");
        forgetTheRoster("second");
        for (int number = 0; number < 3; number++) {
            Files.delete(group.directory(number).resolve("store-runs"));
        }

        accepted(0, "b");
        accepted(1, "twin");
        assertRefused(2, "fresh");
        assertThat(members()).containsExactly("b", "twin");
    }

    private void forgetTheRoster(String keptAs) throws Exception {
        group.nameServer().stop();
        Files.move(directory.resolve("nameserver1"), directory.resolve(keptAs));
        group.nameServer().start();
    }

    /** Never change these texts, which stores have. */
    @Test
    void storedRunsAndRefusalKeepTheirMeaning() throws Exception {
        Files.writeString(group.directory(0).resolve("store-runs"), "0000000a-7 0000000b-9\n5\nORDINARY\nb\n");
        serve(0, "b");
        assertThat(group.roster().groups().get(0).progress()).isGreaterThanOrEqualTo(10);
        assertThat(group.directory(0).resolve("store-runs"))
                .content()
                .matches("0000000a-7 0000000b-9 [0-9a-f]{8}-\\d+\n5\nORDINARY\nb\n");

        // Without its runs, only the file tells that this is a copy.
        assertRefused(1, "clone");
        Path refusal = group.directory(1).resolve(StoreId.COPY_FILE);
        assertThat(refusal).content().matches("clone 127\\.0\\.0\\.1:\\d+\n");
        Files.writeString(
                group.directory(1).resolve("store-runs"),
                Files.readString(group.directory(0).resolve("store-runs")));
        assertRefused(1, "clone");

        Files.delete(refusal);
        Files.writeString(group.directory(1).resolve("store-runs"), "0000000a-7\n0\nREFUSED\n\n");
        serve(1, "clone");
    }
}
