package io.pharos.broker;

import static io.pharos.broker.StateReplica.statesIn;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.broker.core.statelog.StateRecords;
import io.pharos.broker.core.statelog.TableChange;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.route.DataVersion;
import io.pharos.store.tier.ZstdFrames;
import io.pharos.testcluster.Directories;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What every state component of a broker must do. The components come from a running broker, so a new one is tested at
 * once, and {@link #everyComponentIsChangedByAHistory} fails until a history has its records.
 */
class StateContractTest {
    /** No known kind, version or level, whether read as a byte, a varint, a length or JSON. */
    private static final String UNKNOWN = "7b7b7b7b00";

    /** The records of these have one layout and no kind, so another layout needs another component. */
    private static final Set<String> WITHOUT_KINDS = Set.of("delays", "locks", "settings");

    /** These keep their state in a file of Apache RocketMQ or in the configuration, and do not read their snapshot. */
    private static final Set<String> WITHOUT_SNAPSHOTS = Set.of("delays", "groups", "settings", "topics");

    private static final List<StateHistory> HISTORIES = new ArrayList<>();
    private static final Map<StateHistory, Replay> REPLAYS = new HashMap<>();
    private static Path emptyExport;
    private static Map<String, String> emptyStates;

    @TempDir
    static Path shared;

    @TempDir
    Path folder;

    /** The states of a replica that has applied a history without a restart. */
    private record Replay(Path exportAtCut, Map<String, String> atCut, Map<String, String> atEnd) {}

    @BeforeAll
    static void replayHistories() throws Exception {
        try (StateReplica replica = new StateReplica(shared.resolve("empty"), List.of())) {
            emptyExport = replica.export();
            emptyStates = statesIn(emptyExport);
        }
        HISTORIES.add(StateHistory.released("e28083e-stopped", "broker2", shared));
        HISTORIES.add(StateHistory.released("level2-stopped", "", shared));
        HISTORIES.add(StateHistory.released("quotas-killed", "", shared));
        HISTORIES.add(StateHistory.released("keys-killed", "", shared));
        HISTORIES.add(StateHistory.released("lanes-killed", "", shared));
        for (String archive : List.of("lite-killed", "retention-stopped", "tier-ids-stopped", "users-stopped")) {
            HISTORIES.add(StateHistory.released(archive, "broker0", shared));
        }
        HISTORIES.add(StateHistory.scripted(
                "scripted",
                shared,
                "level 00000002",
                "locks 0001 67 0001 54 00000003 01 0001 61",
                "delays 00000002 0000000000000000",
                "settings " + text("transactionCheckMax=7\n"),
                "locks 0001 67 0001 54 00000003 00 0000 0001 67 0001 54 00000004 01 0001 62",
                "delays 00000002 0000000000000005",
                "settings " + text("transactionCheckMax=9\n")));
        HISTORIES.add(StateHistory.scripted(
                "group-quotas",
                shared,
                "level 00000003",
                "groupquotas 01" + text("{\"kind\":\"group\",\"name\":\"a\",\"limits\":{\"messagesOut\":10}}"),
                "groupquotas 01" + text("{\"kind\":\"group\",\"name\":\"b\",\"limits\":{\"messagesOut\":5}}"),
                "groupquotas 01" + text("{\"kind\":\"group\",\"name\":\"a\",\"limits\":{\"coldBytesOut\":7}}"),
                "groupquotas 02" + text("{\"kind\":\"group\",\"name\":\"b\",\"limits\":{\"messagesOut\":-1}}")));
        HISTORIES.add(StateHistory.scripted(
                "regions",
                shared,
                "level 00000004",
                "mirror 04 06 613a31 08 77657374 00000004",
                "mirror 04 06 623a31 08 77657374 00000004",
                "mirror 03 00",
                "mirror 01 08 77657374 02",
                "mirror 02 02",
                "mirror 05 06 613a31"));
        HISTORIES.add(StateHistory.scripted(
                "dropped-letters",
                shared,
                "level 00000005",
                "dropped 01 0006 25444c512567 00000000 0000000000000000 00000002 0000000000000007 0000000000000002",
                "dropped 01 0006 25444c512568 00000001 0000000000000000 00000001 0000000000000000",
                "dropped 01 0006 25444c512567 00000000 0000000000000003 00000001 0000000000000005"));
        HISTORIES.add(StateHistory.scripted(
                "resent-letters",
                shared,
                "level 00000006",
                "resent 01 0006 25444c512567 00000000 0000000000000000 00000002 0000000000000007 0000000000000002",
                "resent 01 0006 25444c512567 00000000 0000000000000003 00000001 0000000000000005"));
        HISTORIES.add(StateHistory.scripted(
                "catalog",
                shared,
                "epoch 07" + text("catalog") + "01 22 0a" + text("TOPIC") + "0254 02 06" + text("+ab") + "20 01 0234",
                "epoch 07" + text("catalog") + "01 2a 08" + text("USER") + "0275 02 10" + text("~deleted")
                        + "40 01 0262",
                "epoch 07" + text("catalog") + "01 1e 0a" + text("TOPIC") + "0254 02 06" + text("+ab") + "60 00"));
        HISTORIES.add(StateHistory.scripted(
                "slots",
                shared,
                "level 00000007",
                cut(5, "CUT"),
                cut(5, "OPEN"),
                "slots 02 02 54 02 61",
                cut(6, "CUT")));
        HISTORIES.add(StateHistory.scripted(
                "route-use",
                shared,
                "level 00000007",
                cut(5, "SETTLED", "\"routeUse\":\"ORDER_CONF\","),
                cut(6, "OPEN", "\"routeUse\":\"QUEUES_ONLY\",")));
        HISTORIES.add(StateHistory.scripted(
                "move-kinds",
                shared,
                "level 00000007",
                cut(5, "SETTLED", "\"formulas\":[\"REMAINDER\",\"JUMP_HASH\"],\"kind\":\"RECORD\","),
                cut(6, "SETTLED", "\"kind\":\"DIRECT\","),
                cut(7, "SETTLED", "\"kind\":\"TRANSACTIONS\","),
                cut(8, "SETTLED", "\"kind\":\"STEP\","),
                cut(9, "SETTLED", "\"kind\":\"LAST_STEP\","),
                cut(10, "OPEN", "\"kind\":\"PARKED\",")));
        HISTORIES.add(StateHistory.released("timer-names-killed", "broker0", shared));
        for (StateHistory history : HISTORIES) {
            try (StateReplica replica = new StateReplica(shared.resolve("replay-" + history), history.settings)) {
                Path atCut = replica.applyTo(history, history.cut());
                REPLAYS.put(
                        history, new Replay(atCut, statesIn(atCut), statesIn(replica.applyTo(history, history.end()))));
            }
        }
    }

    static List<StateHistory> histories() {
        return HISTORIES;
    }

    static Stream<StateHistory> releasedHistories() {
        return HISTORIES.stream().filter(history -> history.name.matches(".*-(stopped|killed)"));
    }

    static Set<String> components() {
        return emptyStates.keySet();
    }

    static Stream<String> componentsWithSnapshots() {
        return components().stream().filter(component -> !WITHOUT_SNAPSHOTS.contains(component));
    }

    /** A component that only some settings register needs those settings in {@link StateReplica}. */
    @Test
    void replicaHasEveryComponentClass() throws Exception {
        assertThat(StateReplica.componentClasses()).hasSameSizeAs(components());
    }

    @Test
    void everyComponentIsChangedByAHistory() {
        Set<String> changed = new TreeSet<>();
        REPLAYS.values()
                .forEach(replay -> changed.addAll(changedIn(replay.atEnd).keySet()));

        assertThat(changed).containsExactlyElementsOf(components());
    }

    /** Earlier releases must read what this one writes, so never regenerate a line of the file. */
    @Test
    void statesKeepTheirBytes() throws IOException {
        List<String> lines = new ArrayList<>();
        for (StateHistory history : HISTORIES) {
            Map<String, String> changed = changedIn(REPLAYS.get(history).atEnd);
            changed.keySet().removeAll(Set.of("topics", "groups"));
            changed.forEach((component, state) -> lines.add(history + " " + component + " " + state));
        }

        try (InputStream pinned = getClass().getResourceAsStream("/formats/states.txt")) {
            assertThat(lines)
                    .containsExactlyElementsOf(
                            new String(pinned.readAllBytes(), UTF_8).lines().toList());
        }
    }

    @ParameterizedTest
    @MethodSource("histories")
    void snapshotPlusReplayEqualsReplayEvenIfTheLatestSnapshotIsTorn(StateHistory history) throws Exception {
        Replay expected = REPLAYS.get(history);
        Path store = folder.resolve("store");
        try (StateReplica replica = new StateReplica(store, history.settings)) {
            replica.applyTo(history, history.cut());
        }
        try (StateReplica replica = new StateReplica(store, history.settings)) {
            assertSame(replica.export(), expected.atCut, "restored");
            assertSame(replica.applyTo(history, history.end()), expected.atEnd, "replayed after the snapshot");
        }

        try (StateReplica replica = new StateReplica(copyOf(store), history.settings)) {
            assertSame(replica.export(), expected.atEnd, "restored at the end");
        }

        for (String component : components()) {
            List<Path> generations = generationsOf(store, component);
            if (generations.size() > 1) {
                tear(generations.get(generations.size() - 1));
            }
        }

        try (StateReplica replica = new StateReplica(store, history.settings)) {
            assertSame(replica.export(), expected.atEnd, "replayed after the previous snapshot");
        }
    }

    /** Snapshots are written one after another, and only the record of the topic table says that a topic was deleted. */
    @ParameterizedTest
    @MethodSource("releasedHistories")
    void killAfterTheSnapshotOfTheTopicsLosesNoDeletion(StateHistory history) throws Exception {
        Path store = folder.resolve("store");
        List<String> topics;
        try (StateReplica replica = new StateReplica(store, history.settings)) {
            byte[] table =
                    Files.readAllBytes(replica.applyTo(history, history.end()).resolve("topics"));
            topics = List.copyOf(
                    TopicTable.decode(ByteBuffer.wrap(table)).topics().keySet());
        }
        byte[] noTopics = new TopicTable(DataVersion.NONE, new TreeMap<>(), new TreeMap<>()).encode();
        StateRecords.append(
                StateReplica.config(store, history.settings),
                "topics " + StateRecords.hex(TableChange.encode(0, topics, noTopics)));
        Path killed = copyOf(store);
        Path expected;
        try (StateReplica replica = new StateReplica(store, history.settings)) {
            expected = replica.applyAll();
        }
        List<Path> written = new ArrayList<>(generationsOf(store, "topics"));
        written.add(store.resolve("config/topics.json"));
        for (Path file : written) {
            Files.copy(file, killed.resolve(store.relativize(file)), REPLACE_EXISTING);
        }

        try (StateReplica replica = new StateReplica(killed, history.settings)) {
            Path export = replica.applyAll();

            assertThat(deletionsIn(export)).containsAll(topics).isEqualTo(deletionsIn(expected));
            Map<String, String> states = statesIn(expected);
            // A restart adds the system topics again.
            states.put("topics", statesIn(export).get("topics"));
            assertSame(export, states, "replayed after the kill");
        }
    }

    private static List<String> deletionsIn(Path export) throws IOException {
        return Files.readAllLines(export.resolve("offsets-history")).stream()
                .filter(line -> line.contains(" DELETION "))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("histories")
    void copyAfterATruncationLeavesNothingOfTheTruncatedRecords(StateHistory history) throws Exception {
        Replay expected = REPLAYS.get(history);
        try (StateReplica replica = new StateReplica(folder.resolve("store"), history.settings)) {
            replica.applyTo(history, history.end());

            assertThat(replica.state.isAheadOf(history.cut())).isTrue();
            replica.log.truncate(history.cut());
            assertThat(replica.state.rewind()).isTrue();
            replica.state.snapshots().install(copyOf(expected.exportAtCut), history.cut());

            assertSame(replica.export(), expected.atCut, "installed");
            assertSame(replica.applyTo(history, history.end()), expected.atEnd, "replayed after the copy");
        }
    }

    @ParameterizedTest
    @MethodSource("histories")
    void copyOfAnEmptyReplicaLeavesNoState(StateHistory history) throws Exception {
        try (StateReplica replica = new StateReplica(folder.resolve("store"), history.settings)) {
            replica.applyTo(history, history.end());

            replica.log.truncate(0);
            assertThat(replica.state.rewind()).isTrue();
            replica.state.snapshots().install(copyOf(emptyExport), 0);

            assertSame(replica.export(), emptyStates, "installed");
        }
    }

    @ParameterizedTest
    @MethodSource("components")
    void startupFailsIfEverySnapshotIsTorn(String component) throws Exception {
        Path store = copyOf(shared.resolve("empty"));
        for (Path generation : generationsOf(store, component)) {
            tear(generation);
        }

        assertStartupFails(store, component + " is corrupt");
    }

    @ParameterizedTest
    @MethodSource("componentsWithSnapshots")
    void startupFailsAtASnapshotOfAnUnknownFormat(String component) throws Exception {
        Path store = copyOf(shared.resolve("empty"));
        GenerationalFile.sealed(store.resolve("config/state/" + component), 2, FileOps.system())
                .write(HexFormat.of().parseHex("00".repeat(Long.BYTES) + UNKNOWN));

        assertStartupFails(
                store, component.equals("level") ? "feature level" : "unknown format", "upgrade this broker");
    }

    /** The kind of most records is at their start. */
    static Stream<String> unknownRecords() {
        byte[] catalogChange = ZstdFrames.compress(HexFormat.of().parseHex(UNKNOWN));
        return Stream.concat(
                components().stream()
                        .filter(component -> !WITHOUT_KINDS.contains(component))
                        .map(component -> component + " "
                                + (component.equals("creators") ? text("{\"QUEUE:a\":\"shop\"}") : UNKNOWN)),
                Stream.of(
                        "newer 01",
                        "tier 03 0000000000000001 " + StateRecords.hex(catalogChange),
                        "lite 02 0c 0267 0254 0263 00 7e 00"));
    }

    @ParameterizedTest
    @MethodSource("unknownRecords")
    void brokerStopsAtARecordOfAnUnknownKind(String record) throws Exception {
        Path store = copyOf(shared.resolve("empty"));
        StateRecords.append(BrokerRig.config(store, StateReplica.SMALL_INDEX), record);

        assertStartupFails(store, record.startsWith("level") ? "feature level" : "unknown", "upgrade this broker");
    }

    @Test
    void malformedRecordsAreSkippedAndTrailingBytesAreIgnored() throws Exception {
        StateHistory history = StateHistory.scripted(
                "malformed",
                folder,
                "level 00000002 ff",
                "pop 02 02 0267",
                "users 01 0001",
                "topics 00 00000001 000000ff",
                "creators " + text("{"),
                "locks 0001",
                "locks 0001 67 0001 54 00000004 02 0001 62",
                "delays 00000002 0000000000000005 ff");

        try (StateReplica replica = new StateReplica(folder.resolve("store"), history.settings)) {
            Map<String, String> states = statesIn(replica.applyTo(history, history.end()));

            assertThat(changedIn(states)).containsOnlyKeys("dedup", "delays", "level", "locks", "transactions");
            assertThat(states.get("locks")).isEqualTo(StateRecords.fields("0001 67 0001 54 00000004 01 0001 62"));
        }
    }

    private static void assertStartupFails(Path store, String... phrases) {
        assertThatThrownBy(() -> Broker.start(BrokerRig.config(store, StateReplica.SMALL_INDEX), new ManualClock())
                        .close())
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(phrases);
    }

    private static void assertSame(Path export, Map<String, String> expected, String step) throws IOException {
        statesIn(export)
                .forEach((component, state) ->
                        assertThat(state).as("%s, %s", component, step).isEqualTo(expected.get(component)));
    }

    private static Map<String, String> changedIn(Map<String, String> states) {
        Map<String, String> changed = new TreeMap<>(states);
        changed.entrySet().removeAll(emptyStates.entrySet());
        return changed;
    }

    private static String text(String record) {
        return StateRecords.hex(record.getBytes(UTF_8));
    }

    /** Oldest first. */
    private static List<Path> generationsOf(Path store, String component) throws IOException {
        String prefix = component + ".gen-";
        return FileOps.system().list(store.resolve("config/state")).stream()
                .filter(file -> file.getFileName().toString().startsWith(prefix))
                .sorted(Comparator.comparingInt(
                        file -> Integer.parseInt(file.getFileName().toString().substring(prefix.length()))))
                .toList();
    }

    private static void tear(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
    }

    private Path copyOf(Path source) throws IOException {
        Path target = folder.resolve("copy");
        Directories.copy(source, target);
        return target;
    }

    /** The record of broker group b, which gets the slot of a in topic T. */
    private static String cut(int version, String phase) {
        return cut(version, phase, "");
    }

    private static String cut(int version, String phase, String members) {
        String json = """
        {"broker":"b","ends":[%d],"lateEnds":[3],"move":{"from":{"queues":{"a":1},"runs":[{"broker":"a","count":1,"home":"a"}],\
        "unified":true,"version":4},"lost":[],%s"to":{"queues":{"b":1},"runs":[{"broker":"b","count":1,"home":"a"}],"unified":true,\
        "version":%d},"waitsForRoutes":true},"phase":"%s","released":[],"targets":[0]}""".formatted(version, members, version, phase);
        return "slots 01 02 54 %02x%02x ".formatted(2 * json.length() % 128 + 128, 2 * json.length() / 128)
                + text(json);
    }
}
