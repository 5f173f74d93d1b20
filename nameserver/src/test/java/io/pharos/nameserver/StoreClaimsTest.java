package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.nameserver.roster.Applicant;
import io.pharos.nameserver.roster.RosterState;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.extension.DecisionList;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreId;
import io.pharos.protocol.internal.roster.StoreRuns;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.testkit.TestPorts;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a name server makes of the store ids in registrations. */
class StoreClaimsTest {
    private static final String FIRST = "1".repeat(16);
    private static final String SECOND = "2".repeat(16);

    private NameServerRig rig;
    private long version;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        rig = new NameServerRig(directory, "networkListeners", "host=" + TestPorts.reserve());
        rig.start();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Request registration(String name, long id, String address, StoreClaim claim) {
        byte[] body = RegistrationCodec.encodePlain(
                new Registration(new DataVersion(0, 1, ++version), Map.of(), Map.of(), null), 0);
        return Networks.withFields(
                new RegisterBroker(name, address, "c", "", id, null, null, false, 0, null, ByteBuffer.wrap(body)),
                Build.CURRENT.addTo(claim.toExt()));
    }

    private Command master(String name, String address, String store) throws Exception {
        return rig.call(registration(name, 0, address, StoreClaim.of(store)));
    }

    private void remove() throws Exception {
        rig.call(new UnregisterBroker("a", "a:1", "c", 0));
        rig.call(new ChangeBrokerRoster("a", State.RETIRED, null));
    }

    private Command securedMaster(String name, String address, String store) throws Exception {
        return rig.call(registration(name, 0, address, new StoreClaim(store, 0, false, false, true)));
    }

    private BrokerRoster roster() throws Exception {
        return BrokerRoster.decode(rig.call(new GetBrokerRoster()).body());
    }

    private List<String> members() throws Exception {
        return roster().groups().stream()
                .filter(group -> group.state() == State.MEMBER)
                .map(RosterEntry::name)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recreatedContainerTakesItsPredecessorsPlaceAndAlias(boolean hasVolume) throws Exception {
        for (String name : List.of("old", "new")) {
            StoreClaim claim = StoreClaim.of(hasVolume || name.equals("old") ? FIRST : SECOND);
            rig.restart();
            Command response = rig.call(Networks.withField(
                    registration(name, 0, name + ":1", claim), Networks.ADDRESSES, "host=localhost:1"));
            assertThat(response.code()).as(response.remark()).isZero();
        }
        assertThat(members()).containsExactly("new");
        assertThat(ClusterInfo.decode(rig.call(new GetBrokerClusterInfo()).body())
                        .brokers())
                .containsOnlyKeys("new");
    }

    @Test
    void cloneStaysRefusedWhileItsOriginalOrTheNameServerRestarts() throws Exception {
        master("a", "a:1", FIRST);
        assertThat(master("b", "b:1", FIRST).ext().get(StoreId.CLONE))
                .as("the original may be dead")
                .isNull();
        assertThat(roster().clones()).containsExactly(new BrokerRoster.Clone("b", "b:1", "a"));

        rig.call(new UnregisterBroker("a", "a:1", "c", 0));
        assertThat(master("b", "b:1", FIRST).ext().get(StoreId.CLONE)).isNotNull();
        rig.restart();
        assertThat(rig.call(registration("b", 0, "b:1", new StoreClaim(FIRST, 0, false, true, false)))
                        .code())
                .isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(members()).containsExactly("a");
    }

    @Test
    void refusedCopyDoesNotTakeThePlaceOfAForgottenOriginal() throws Exception {
        Command copy =
                rig.call(registration("a", 0, "copy:1", StoreClaim.of(FIRST).asClone()));

        assertThat(copy.ext().get(StoreId.CLONE)).isNotNull();
        assertThat(master("a", "a:1", FIRST).code()).isZero();
    }

    @Test
    void copyThatWasRefusedInAnEarlierRunCanStartAClusterOfItsOwn() throws Exception {
        Command copy = rig.call(registration("a", 0, "copy:1", new StoreClaim(FIRST, 0, false, true, false)));

        assertThat(copy.code()).isZero();
    }

    @Test
    void outdatedStoreIsRefusedUnderANewNameToo() throws Exception {
        master("a", "a:1", FIRST);
        rig.call(new ChangeBrokerRoster("a", State.OUTDATED, null));
        assertThat(master("b", "a:1", FIRST).remark()).contains("pharos undrain b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void supersededStoreIsRefusedUntilItIsAdmitted(boolean wasOutdated) throws Exception {
        master("a", "a:1", FIRST);
        rig.call(new UnregisterBroker("a", "a:1", "c", 0));
        if (wasOutdated) {
            rig.call(new ChangeBrokerRoster("a", State.OUTDATED, null));
        }
        assertThat(master("a", "a:1", SECOND).code()).isZero();
        rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
        rig.call(new UnregisterBroker("a", "a:1", "c", 0));
        rig.restart();

        assertThat(master("b", "a:1", FIRST).remark()).contains("group a has continued without this store");
        assertThat(members()).containsExactly("a");
        assertThat(master("a", "elsewhere:1", FIRST).remark()).contains("has continued with another store");
        assertThat(master("a", "a:1", FIRST).remark()).contains("pharos broker remove a");
        assertThat(master("a", "a:1", SECOND).code()).isZero();
        remove();
        assertThat(master("a", "a:1", FIRST).remark()).contains("pharos undrain a");

        rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
        assertThat(master("a", "a:1", FIRST).code()).isZero();
        assertThat(roster().groups().get(0).lostStore()).isNull();
        assertThat(master("a", "a:1", SECOND).remark()).contains("has continued with another store");
    }

    @Test
    void directoryThatStoodInForASecuredStoreIsRefusedAndLocksNobodyOut() throws Exception {
        for (String store : List.of(FIRST, SECOND, SECOND, FIRST)) {
            assertThat(securedMaster("a", "a:1", store).code()).isZero();
        }
        rig.restart();

        assertThat(securedMaster("a", "a:1", SECOND).remark()).contains("mount the present disk");
        assertThat(securedMaster("a", "a:1", FIRST).code()).isZero();
    }

    @Test
    void securedBrokerWithACopiedNameCanTakeAnother() throws Exception {
        securedMaster("a", "a:1", FIRST);
        securedMaster("a", "b:1", SECOND);
        securedMaster("a", "a:1", FIRST);

        assertThat(securedMaster("b", "b:1", SECOND).code()).isZero();
        assertThat(members()).containsExactly("a", "b");
    }

    @Test
    void removedStoreCanBeAdmittedAfterItsSuccessorWasRenamed() throws Exception {
        master("a", "a:1", FIRST);
        rig.call(new UnregisterBroker("a", "a:1", "c", 0));
        rig.call(new ChangeBrokerRoster("a", State.RETIRED, null));
        master("a", "b:1", SECOND);
        master("b", "b:1", SECOND);

        assertThat(master("a", "a:1", FIRST).remark()).contains("pharos undrain a");
        rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
        assertThat(master("a", "a:1", FIRST).code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RETIRED", "OUTDATED"})
    void removalOfAGroupSupersedesItsLostStore(State removed) throws Exception {
        master("a", "a:1", FIRST);
        master("a", "a:1", SECOND);
        rig.call(new UnregisterBroker("a", "a:1", "c", 0));
        rig.call(new ChangeBrokerRoster("a", removed, null));
        assertThat(master("a", "a:1", "3".repeat(16)).code()).isZero();
        remove();

        assertThat(master("a", "a:1", FIRST).remark()).contains("pharos undrain a");
        rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
        assertThat(master("a", "a:1", FIRST).code()).isZero();
    }

    @Test
    void admissionCoversOnlyTheStoreThatWaitsForIt() throws Exception {
        master("a", "a:1", FIRST);
        master("a", "a:1", SECOND);
        remove();
        assertThat(master("a", "a:1", FIRST).remark()).contains("pharos undrain a");
        assertThat(master("a", "a:1", SECOND).remark()).contains("pharos undrain a");
        rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
        assertThat(master("a", "a:1", SECOND).code()).isZero();
        remove();

        assertThat(master("a", "a:1", FIRST).remark()).contains("pharos undrain a");
        rig.restart();
        rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
        assertThat(master("a", "a:1", FIRST).code()).isZero();
    }

    @Test
    void supersededLogIsRefusedAfterAForcedElection() throws Exception {
        StoreClaim earlier = new StoreClaim(FIRST, 10, false, false, false);
        rig.call(registration("a", 0, "x:1", earlier));
        rig.call(registration("a", 0, "y:1", new StoreClaim(SECOND, 20, false, false, false)));
        rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
        assertThat(rig.call(registration("a", 1, "x:1", earlier)).code()).isZero();
        assertThat(rig.call(registration("a", 0, "x:1", earlier)).remark())
                .contains("has continued with another store");
        assertThat(members()).containsExactly("a");

        rig.call(registration("a", 2, "y:1", StoreClaim.of("3".repeat(16))));
        assertThat(rig.call(registration("a", 0, "x:1", earlier)).remark()).contains("pharos undrain a");
        rig.call(new ChangeBrokerRoster("a", State.MEMBER, null));
        assertThat(rig.call(registration("a", 0, "x:1", earlier)).code()).isZero();
    }

    @Test
    void removedGroupReturnsWithSwappedRoles() throws Exception {
        master("a", "x:1", FIRST);
        rig.call(registration("a", 1, "y:1", StoreClaim.of(SECOND)));
        rig.call(new UnregisterBroker("a", "x:1", "c", 0));
        rig.call(new UnregisterBroker("a", "y:1", "c", 1));
        rig.call(new ChangeBrokerRoster("a", State.RETIRED, null));

        assertThat(master("a", "y:1", SECOND).code()).isZero();
        assertThat(rig.call(registration("a", 1, "x:1", StoreClaim.of(FIRST))).code())
                .isZero();
    }

    /** Never regenerate the file. */
    @Test
    void storedSupersededStoresKeepTheirMeaning() throws Exception {
        try (InputStream pinned = getClass().getResourceAsStream("/formats/brokers-superseded.json")) {
            byte[] bytes = pinned.readAllBytes();
            BrokerRoster roster = BrokerRoster.decode(ByteBuffer.wrap(bytes));
            assertThat(roster.groups().get(0).master().superseded()).containsExactly(FIRST, SECOND);
            assertThat(roster.encode()).isEqualTo(bytes);
            assertThat(refusalBy(roster, StoreClaim.of(SECOND))).isEqualTo(RosterState.Reason.FORMER_STORE);
        }
    }

    private static RosterState.Reason refusalBy(BrokerRoster stored, StoreClaim claim) {
        Applicant moved = new Applicant(new BrokerIdentity("c", "a", 0, "moved:1"), claim, Set.of(), false, true);
        RosterState.Refusal refusal = RosterState.EMPTY
                .merge(stored.groups(), 0)
                .admit(moved, name -> List.of(), 0)
                .refusal();
        return refusal == null ? null : refusal.reason();
    }

    /** Never regenerate the file. A snapshot of the running store has the same run, but has ended it earlier. */
    @Test
    void storedRunKeepsItsMeaning() throws Exception {
        try (InputStream pinned = getClass().getResourceAsStream("/formats/brokers-run.json")) {
            byte[] bytes = pinned.readAllBytes();
            BrokerRoster roster = BrokerRoster.decode(ByteBuffer.wrap(bytes));
            assertThat(roster.encode()).isEqualTo(bytes);
            StoreRuns snapshot = StoreRuns.NONE.started("0000000a", false);
            StoreClaim store = StoreClaim.of(FIRST);
            assertThat(refusalBy(roster, store.with(snapshot.started("0000000b", false))))
                    .isEqualTo(RosterState.Reason.COPY);
            assertThat(refusalBy(roster, store.with(snapshot.advanced().started("0000000b", false))))
                    .isNull();
            assertThat(refusalBy(roster, store)).as("an earlier release").isNull();
        }
    }

    @Test
    void unchangedRegistrationRecordsProgressWithoutANewVersion() throws Exception {
        StoreRuns runs = StoreRuns.NONE.started("0000000a", false);
        rig.call(registration("a", 0, "a:1", StoreClaim.of(FIRST).with(runs)));
        long stamp = roster().groups().get(0).stamp();
        version--;
        rig.call(registration("a", 0, "a:1", StoreClaim.of(FIRST).with(runs.advanced())));
        rig.restart();

        assertThat(roster().groups().get(0)).returns(2L, RosterEntry::progress).returns(stamp, RosterEntry::stamp);
    }

    @Test
    void fenceFollowsARename() throws Exception {
        master("a", "a:1", FIRST);
        rig.call(new SetFence(null, "a", null, "disk swap", null));

        master("b", "a:1", FIRST);

        assertThat(DecisionList.decode(rig.call(new ListFences()).body()).decisions())
                .extracting(fence -> fence.key().brokerName() + ": " + fence.reason())
                .containsExactly("b: disk swap");
    }

    @Test
    void diskOfAnotherMemberIsNoRename() throws Exception {
        master("a", "a:1", FIRST);
        master("b", "b:1", SECOND);
        rig.call(new UnregisterBroker("a", "a:1", "c", 0));
        assertThat(master("b", "b:1", FIRST).ext().get(StoreId.CHANGE)).isNotNull();
        assertThat(members()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void diskThatAnotherGroupHadByMistakeReturnsToItsOwn(int id) throws Exception {
        master("a", "a:10", FIRST);
        master("b", "b:10", SECOND);
        master("b", "b:10", "3".repeat(16));
        assertThat(rig.call(registration("a", id, "a:1" + id, StoreClaim.of(SECOND)))
                        .code())
                .isZero();

        assertThat(master("b", "b:10", SECOND).code()).isZero();
        assertThat(roster().groups().get(1).lostStore()).isNull();
        assertThat(roster().groups().get(0).stores()).doesNotContainKey(1L);
    }

    @Test
    void eachChangeOfStoreHasOneId() throws Exception {
        master("a", "a:1", FIRST);
        List<String> changes = new ArrayList<>();
        for (String store : List.of(SECOND, FIRST, SECOND, FIRST)) {
            changes.add(master("a", "a:1", store).ext().get(StoreId.CHANGE));
        }
        assertThat(changes).doesNotContainNull().doesNotHaveDuplicates();
        rig.restart();
        assertThat(master("a", "a:1", FIRST).ext().get(StoreId.CHANGE)).isEqualTo(changes.get(3));
    }

    @Test
    void swappedRolesAndRestoresAreNoChangeOfStore() throws Exception {
        master("a", "x:1", FIRST);
        rig.call(registration("a", 1, "y:1", StoreClaim.of(SECOND)));
        rig.call(registration("a", 1, "x:1", StoreClaim.of(FIRST)));
        assertThat(master("a", "y:1", SECOND).ext().get(StoreId.CHANGE)).isNull();

        rig.call(registration("a", 0, "z:1", new StoreClaim("3".repeat(16), 0, true, false, false)));
        assertThat(roster().groups().get(0).master().change()).isEmpty();
    }

    @Test
    void restoredLogThatReturnsOnAnyReplicaIsAChangeOfStore() throws Exception {
        rig.call(registration("a", 0, "x:1", new StoreClaim(FIRST, 10, true, false, false)));
        String loss = rig.call(registration("a", 0, "x:1", new StoreClaim(SECOND, 20, false, false, false)))
                .ext()
                .get(StoreId.CHANGE);
        Command back = rig.call(registration("a", 0, "y:1", new StoreClaim("3".repeat(16), 10, true, false, false)));
        assertThat(back.ext().get(StoreId.CHANGE)).isNotNull().isNotEqualTo(loss);
        assertThat(roster().groups().get(0).lostStore()).isNull();
    }

    /** Never regenerate the file. */
    @Test
    void storedMasterStoreKeepsItsMeaning() throws Exception {
        try (InputStream pinned = getClass().getResourceAsStream("/formats/brokers-master-store.json")) {
            byte[] bytes = pinned.readAllBytes();
            BrokerRoster roster = BrokerRoster.decode(ByteBuffer.wrap(bytes));
            assertThat(roster.groups())
                    .singleElement()
                    .returns("c/old", RosterEntry::formerName)
                    .returns(
                            new RosterEntry.MasterStore(
                                    "00000000000000aa", "a:1", 3, true, "00000000000000cc", 5, List.of(), null, 0),
                            RosterEntry::master);
            assertThat(roster.encode()).isEqualTo(bytes);
        }
    }
}
