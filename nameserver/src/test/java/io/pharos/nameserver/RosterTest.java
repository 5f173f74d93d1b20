package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.FileOps;
import io.pharos.nameserver.roster.Applicant;
import io.pharos.nameserver.roster.DuplicateBrokers;
import io.pharos.nameserver.roster.RosterState;
import io.pharos.nameserver.roster.RosterStore;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.LostStore;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreId;
import io.pharos.protocol.namesrv.DeleteTopic;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.testkit.ManualClock;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tags are the codes of the requests that it tests. */
@Tag("31006")
@Tag("31007")
public class RosterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private final ManualClock clock = new ManualClock();

    private static List<State> states(NameServerRig rig) throws Exception {
        return BrokerRoster.decode(rig.call(new GetBrokerRoster()).body()).groups().stream()
                .map(RosterEntry::state)
                .toList();
    }

    private static Applicant broker(String name, long id, String address, String store) {
        return new Applicant(new BrokerIdentity("c", name, id, address), StoreClaim.of(store), Set.of(), false, false);
    }

    private void register(RosterStore roster, Applicant broker, boolean hasReturned) {
        roster.update(before -> before.registered(broker, hasReturned, clock.wallMillis()));
    }

    private void change(RosterStore roster, ChangeBrokerRoster change) {
        roster.update(before -> before.change(change, store -> true, clock.wallMillis()));
    }

    private static void unregister(NameServerRig rig) throws Exception {
        assertThat(rig.call(new UnregisterBroker("a", "a:1", "c", 0)).code()).isZero();
    }

    @Test
    void missingGroupIsKnownAfterARestartAndToANewPeer() throws Exception {
        try (NameServerRig first = new NameServerRig(directory.resolve("1"))) {
            first.start();
            RevisionTest.register(first);
            unregister(first);
            first.restart();
            assertThat(first.metric("pharos_missing_broker_groups", "broker", "a"))
                    .isEqualTo(1);

            try (NameServerRig second = new NameServerRig(
                    directory.resolve("2"), "peers", first.server().address(), "peerPollIntervalMillis", "100")) {
                second.start();
                await().atMost(TIMEOUT).until(() -> states(second), List.of(State.MEMBER)::equals);

                first.call(new ChangeBrokerRoster("a", State.RETIRED, null));

                await().atMost(TIMEOUT).until(() -> states(second), List.of(State.RETIRED)::equals);
                assertThat(first.scrape().all("pharos_missing_broker_groups")).isEmpty();
            }
        }
    }

    @Test
    void duplicateBrokersShowInAMetric() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            for (String address : List.of("x:1", "y:1", "x:1")) {
                rig.call(new RegisterBroker(
                        "a",
                        address,
                        "c",
                        "",
                        0,
                        null,
                        null,
                        false,
                        0,
                        null,
                        RevisionTest.registration().body()));
            }

            assertThat(rig.metric("pharos_duplicate_brokers", "addresses", "x:1 y:1"))
                    .isEqualTo(1);
        }
    }

    @Test
    void retiredGroupRejoinsUnlessItHasMissedADeletion() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            RevisionTest.register(rig);
            rig.call(new ChangeBrokerRoster("a", State.RETIRED, null));
            RevisionTest.register(rig);
            assertThat(states(rig)).as("drained and still running").containsExactly(State.RETIRED);

            unregister(rig);
            rig.call(new DeleteTopic("orders", "c"));
            RevisionTest.register(rig);
            assertThat(states(rig)).containsExactly(State.MEMBER);

            rig.call(new ChangeBrokerRoster("a", State.RETIRED, null));
            unregister(rig);
            rig.call(new ChangeBrokerRoster("a", null, null, true));
            assertThat(rig.call(RevisionTest.registration())).satisfies(refusal -> {
                assertThat(refusal.code()).isEqualTo(ResponseCode.NO_PERMISSION);
                assertThat(refusal.remark()).contains("has missed a deletion", "pharos undrain");
                assertThat(refusal.ext().get(StoreId.AWAITS_UNDRAIN)).isNotNull();
            });
        }
    }

    private static Request withStore(String store) {
        byte[] body = RegistrationCodec.encodePlain(
                new Registration(new DataVersion(0, store.hashCode(), 1), Map.of(), Map.of(), null), 0);
        return Networks.withFields(
                new RegisterBroker("a", "a:1", "c", "", 0, null, null, false, 0, null, ByteBuffer.wrap(body)),
                Build.CURRENT.addTo(ExtFields.of(StoreId.FIELD, store.repeat(16))));
    }

    @Test
    void emptiedDiskShowsInAMetricUntilItIsAccepted() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            rig.call(withStore("1"));
            rig.restart();

            rig.call(withStore("2"));
            rig.restart();

            assertThat(rig.metric("pharos_replaced_broker_stores", "broker", "a"))
                    .isEqualTo(1);
            rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
            rig.call(withStore("2"));
            rig.call(withStore("not an id"));
            assertThat(rig.scrape().all("pharos_replaced_broker_stores")).isEmpty();
        }
    }

    /** It may have users whose rights were revoked. */
    @Test
    void outdatedStoreIsRefusedEvenWithoutTopics() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            rig.call(withStore("1"));
            unregister(rig);
            rig.call(new ChangeBrokerRoster("a", State.OUTDATED, null));

            assertThat(rig.call(withStore("1")).code()).isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(rig.call(withStore("2")).code()).isZero();

            assertThat(states(rig)).containsExactly(State.MEMBER);
            assertThat(rig.scrape().all("pharos_replaced_broker_stores")).isEmpty();
        }
    }

    @Test
    void nameServerThatWasDownEvictsAnOutdatedGroupOnceItLearnsOfIt() throws Exception {
        try (NameServerRig stale = new NameServerRig(directory)) {
            stale.start();
            assertThat(stale.call(withStore("1")).code()).isZero();

            // As the first poll of its peer would.
            stale.call(new ChangeBrokerRoster("a", State.OUTDATED, null));

            await().atMost(TIMEOUT)
                    .until(() -> ClusterInfo.decode(
                                    stale.call(new GetBrokerClusterInfo()).body())
                            .brokers()
                            .isEmpty());
            assertThat(stale.call(withStore("1")).code()).isEqualTo(ResponseCode.NO_PERMISSION);
        }
    }

    @ParameterizedTest
    @CsvSource({"old, OUTDATED", "new, MEMBER"})
    void laterRegistrationAtAStaleNameServerAdmitsOnlyANewStore(String store, State expected) {
        RosterStore informed = RosterStore.inMemory(clock);
        RosterStore stale = RosterStore.inMemory(clock);
        register(informed, broker("a", 0, "a:1", "old"), true);
        change(informed, new ChangeBrokerRoster("a", State.RETIRED, null));
        stale.merge(informed.groups());
        change(informed, new ChangeBrokerRoster("a", null, null, true));
        clock.advance(Duration.ofMinutes(1));
        register(stale, broker("a", 0, "a:1", store), true);

        informed.merge(stale.groups());
        stale.merge(informed.groups());
        informed.merge(stale.groups());

        assertThat(informed.groups())
                .isEqualTo(stale.groups())
                .map(RosterEntry::state)
                .containsExactly(expected);
    }

    @Test
    void removalOutlastsAnEarlierUndrainThatItsNameServerHasMissed() {
        RosterStore informed = RosterStore.inMemory(clock);
        RosterStore stale = RosterStore.inMemory(clock);
        register(informed, broker("a", 0, "a:1", "store"), true);
        stale.merge(informed.groups());
        change(informed, new ChangeBrokerRoster("a", State.OUTDATED, null));
        change(informed, new ChangeBrokerRoster("a", State.MEMBER, null));
        clock.advance(Duration.ofMinutes(1));
        change(stale, new ChangeBrokerRoster("a", State.RETIRED, null));

        informed.merge(stale.groups());
        stale.merge(informed.groups());
        informed.merge(stale.groups());

        assertThat(informed.groups())
                .isEqualTo(stale.groups())
                .map(RosterEntry::state)
                .containsExactly(State.RETIRED);
    }

    @Test
    void onlyAMasterWithAnUnknownStoreLosesOne() {
        RosterStore roster = RosterStore.inMemory(clock);
        for (Applicant harmless : List.of(
                broker("a", 0, "x:1", null),
                broker("a", 0, "x:1", "first"),
                broker("a", 0, "moved:1", "first"),
                broker("a", 1, "y:1", "slave"),
                broker("a", 1, "y:1", "emptied slave"),
                broker("a", 0, "y:1", "emptied slave"),
                new Applicant(
                        new BrokerIdentity("c", "a", 0, "z:1"), StoreClaim.of("elected"), Set.of(), true, false))) {
            register(roster, harmless, true);
            assertThat(roster.groups().get(0).lostStore()).as("%s", harmless).isNull();
        }

        register(roster, broker("a", 0, "twin:1", "twin"), false);
        register(roster, broker("a", 0, "twin:1", "emptied twin"), false);
        assertThat(roster.groups().get(0).lostStore()).isEqualTo(new LostStore("elected", "z:1"));

        register(roster, broker("a", 0, "z:1", "elected"), false);
        assertThat(roster.groups().get(0).lostStore()).isNull();
    }

    @Test
    void emptySlaveDoesNotAdmitAnOutdatedMaster() {
        RosterStore roster = RosterStore.inMemory(clock);
        register(roster, broker("a", 0, "a:1", null), true);
        change(roster, new ChangeBrokerRoster("a", State.OUTDATED, null));

        register(roster, broker("a", 1, "a:2", null), true);

        assertThat(roster.current().find("a").orElseThrow().state()).isEqualTo(State.OUTDATED);
    }

    @Test
    void fullRosterForgetsRetiredGroupsAndKeepsMembers() throws Exception {
        RosterStore roster = RosterStore.open(directory, FileOps.system(), clock);
        for (int i = 0; i <= RosterState.MAX_GROUPS; i++) {
            register(roster, broker("b" + i, 0, "b:" + i, null), true);
        }
        assertThat(roster.current().find("b" + RosterState.MAX_GROUPS)).isEmpty();

        change(roster, new ChangeBrokerRoster("b7", State.RETIRED, null));
        register(roster, broker("late", 0, "late:1", null), true);
        roster.save();

        assertThat(RosterStore.open(directory, FileOps.system(), clock).groups())
                .hasSize(RosterState.MAX_GROUPS)
                .map(RosterEntry::name)
                .contains("late")
                .doesNotContain("b7");
    }

    @Test
    void laterChangeWinsEvenIfTheClockHasGoneBack() {
        RosterStore one = RosterStore.inMemory(clock);
        RosterStore other = RosterStore.inMemory(clock);
        clock.jumpWallTo(1_000);
        register(one, broker("a", 0, "a:1", null), true);
        other.merge(one.groups());
        clock.jumpWallTo(5);

        change(other, new ChangeBrokerRoster("a", State.RETIRED, null));
        other.merge(one.groups());
        one.merge(other.groups());

        assertThat(one.groups())
                .isEqualTo(other.groups())
                .map(RosterEntry::state)
                .containsExactly(State.RETIRED);
    }

    @Test
    void failoversAreNoDuplicates() {
        DuplicateBrokers duplicates = new DuplicateBrokers(clock);
        for (int epoch = 1; epoch <= 4; epoch++) {
            duplicates.registered("switched", 0, epoch % 2 + ":1", epoch % 2, epoch);
        }
        duplicates.registered("a", 0, "x:1", 1, 0);
        duplicates.registered("a", 0, "y:1", 2, 0);
        duplicates.registered("a", 1, "x:1", 1, 0);
        duplicates.registered("a", 0, "x:1", 1, 0);
        duplicates.registered("a", 0, "y:1", 3, 0);
        assertThat(duplicates.all()).isEmpty();

        duplicates.registered("a", 0, "x:1", 1, 0);
        assertThat(duplicates.all()).containsExactly(new BrokerRoster.Duplicate("a", 0, "x:1", "y:1"));

        clock.advance(Duration.ofMinutes(2));
        assertThat(duplicates.all()).isEmpty();
    }

    /** Never regenerate the file. */
    @Test
    void storedRosterKeepsItsMeaning() throws Exception {
        try (InputStream pinned = getClass().getResourceAsStream("/formats/brokers.json")) {
            byte[] bytes = pinned.readAllBytes();
            BrokerRoster roster = BrokerRoster.decode(ByteBuffer.wrap(bytes));

            assertThat(roster.groups())
                    .containsExactly(
                            new RosterEntry("a", "c", State.MEMBER, 7, new TreeMap<>(Map.of(0L, "a:1", 1L, "a:2"))),
                            new RosterEntry("b", "c", State.RETIRED, 8, new TreeMap<>(Map.of(0L, "b:1"))),
                            new RosterEntry("d", "e", State.OUTDATED, 9, new TreeMap<>()));
            assertThat(roster.encode()).isEqualTo(bytes);
        }
    }

    /** Never regenerate the file. */
    @Test
    void storedRosterWithStoresKeepsItsMeaning() throws Exception {
        try (InputStream pinned = getClass().getResourceAsStream("/formats/brokers-stores.json")) {
            byte[] bytes = pinned.readAllBytes();
            BrokerRoster roster = BrokerRoster.decode(ByteBuffer.wrap(bytes));

            assertThat(roster.groups())
                    .containsExactly(new RosterEntry(
                            "a",
                            "c",
                            State.MEMBER,
                            7,
                            new TreeMap<>(Map.of(0L, "a:1", 1L, "a:2")),
                            new TreeMap<>(Map.of(0L, "00000000000000aa", 1L, "00000000000000bb")),
                            new LostStore("00000000000000cc", "a:3"),
                            0,
                            false,
                            null,
                            null));
            assertThat(roster.encode()).isEqualTo(bytes);
        }
    }

    /** Never change the text. */
    @Test
    void storedRosterWithMissedChangesKeepsItsMeaning() {
        byte[] bytes =
                ("{\"groups\":[{\"name\":\"a\",\"cluster\":\"c\",\"state\":\"MEMBER\",\"stamp\":7,\"replicas\":{},"
                                + "\"admissionStamp\":5,\"missedChange\":true}],\"duplicates\":[]}")
                        .getBytes(StandardCharsets.UTF_8);
        BrokerRoster roster = BrokerRoster.decode(ByteBuffer.wrap(bytes));

        assertThat(roster.groups())
                .containsExactly(new RosterEntry(
                        "a", "c", State.MEMBER, 7, new TreeMap<>(), new TreeMap<>(), null, 5, true, null, null));
        assertThat(roster.encode()).isEqualTo(bytes);
    }
}
