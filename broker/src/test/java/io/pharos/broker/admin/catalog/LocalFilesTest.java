package io.pharos.broker.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.admin.catalog.HomeCluster.Claim;
import io.pharos.broker.admin.catalog.HomeCluster.Place;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a replica remembers of its cluster. Never regenerate the stored files. */
class LocalFilesTest {
    private static final Key TOPIC = new Key(CatalogKind.TOPIC, "orders");

    @TempDir
    private Path directory;

    private void install(String name) throws IOException {
        try (InputStream stored = LocalFilesTest.class.getResourceAsStream("/formats/" + name + ".json")) {
            Files.copy(stored, directory.resolve(name));
        }
    }

    @Test
    void storedNamesLastUntilAllServersHaveResponded() throws IOException {
        install(ServedNames.FILE);
        ServedNames served = new ServedNames(directory);
        assertThat(served.wasServed(TOPIC, observers -> observers.contains("c")))
                .isFalse();
        assertThat(served.wasServed(TOPIC, observers -> observers.contains("a")))
                .isTrue();

        served.compared(Set.of("a"), false, Set.of(), Set.of());
        assertThat(served.wasServed(TOPIC, observers -> observers.contains("a")))
                .isFalse();
        assertThat(served.wasServed(TOPIC, observers -> false)).isTrue();

        served.compared(Set.of("a", "c"), true, Set.of(), Set.of());
        assertThat(new ServedNames(directory).wasServed(TOPIC, observers -> false))
                .isFalse();
    }

    @Test
    void tooManyNamesCountAsAll() {
        ServedNames served = new ServedNames(directory);
        IntStream.rangeClosed(0, ServedNames.MAX_NAMES)
                .forEach(i -> served.served(new Key(CatalogKind.TOPIC, "t" + i)));
        served.collect(key -> true, Set.of());

        assertThat(new ServedNames(directory).wasServed(TOPIC, observers -> false))
                .isTrue();
    }

    @Test
    void corruptFileCountsAsMissing() throws IOException {
        Files.writeString(directory.resolve(HomeCluster.FILE), "{");

        assertThat(new HomeCluster(directory).hasMovedTo(new Place(List.of("other:9876"), "copy:1")))
                .isFalse();
    }

    /** The store has last run at staging-b:10911, under staging1:9876. */
    @ParameterizedTest
    @CsvSource({
        "a staging copy,                  prod1:9876,    b,     slave:10911,     mine,  true",
        "a restored backup,               prod1:9876,    b,     slave:10911,     other, true",
        "a renamed copy,                  prod1:9876,    other, slave:10911,     mine,  true",
        "another cluster without its group, prod1:9876,  other, slave:10911,     other, false",
        "a cluster that has moved,        prod1:9876,    b,     staging-b:10911, mine,  false",
        "a new copy at a known address,   prod1:9876,    b,     copy:10911,      other, false",
        "a disk that has moved,           staging1:9876, b,     slave:10911,     mine,  false"
    })
    void storeFromOtherNameServersIsACopyWhereItsReplicaIsAnother(
            String what, String nameServer, String name, String address, String store, boolean isCopy)
            throws IOException {
        install(HomeCluster.FILE);
        RosterEntry group = new RosterEntry(name, "c", RosterEntry.State.MEMBER, 1, new TreeMap<>())
                .with(new TreeMap<>(Map.of(1L, address)), new TreeMap<>(Map.of(1L, store)), null);
        Claim claim = new Claim(new Place(List.of(nameServer), "copy:10911"), "b", 1, "mine");

        assertThat(new HomeCluster(directory).isCopy(claim, List.of(group), false))
                .as(what)
                .isEqualTo(isCopy);
    }

    @Test
    void timeOfATakeoverIsKept() throws IOException {
        install(ApacheRuns.FILE);
        ApacheRuns runs = new ApacheRuns(directory);

        runs.update(false, Long.MAX_VALUE - 1);

        assertThat(runs.untilMillis()).isEqualTo(1_798_761_600_000L);
    }

    @Test
    void slaveOfApacheRecordsWhenItStopsFollowing() {
        new ApacheRuns(directory).update(false, 10);
        assertThat(directory.resolve(ApacheRuns.FILE)).doesNotExist();

        new ApacheRuns(directory).update(true, 20);
        assertThat(new ApacheRuns(directory).untilMillis()).isEqualTo(ApacheRuns.ONGOING);
        new ApacheRuns(directory).update(false, 30);
        new ApacheRuns(directory).update(false, 40);

        assertThat(new ApacheRuns(directory).untilMillis()).isEqualTo(30);
    }

    @ParameterizedTest
    @CsvSource({"old:9876, false", "staging:9876, true"})
    void replicaFollowsItsPeerToNewNameServersUnlessItHasRunElsewhereSince(String last, boolean isCopy) {
        new HomeCluster(directory).settle(new Place(List.of("old:9876"), "slave:10911", List.of("master:10911")));
        new HomeCluster(directory).settle(new Place(List.of(last), "slave:10911", List.of()));
        RosterEntry group =
                new RosterEntry("b", "c", RosterEntry.State.MEMBER, 1, new TreeMap<>(Map.of(0L, "master:10911")));
        Claim claim = new Claim(new Place(List.of("new:9876"), "slave:10911", List.of("master:10911")), "b", 0, "mine");

        assertThat(new HomeCluster(directory).isCopy(claim, List.of(group), false))
                .isEqualTo(isCopy);
    }

    /** The store has first run at b:10911 under prod1:9876. */
    @ParameterizedTest
    @CsvSource({
        "a staging copy,                        copy:10911, prod1:9876, copy:10911,  true",
        "a broker that had a wrong address,     b:10911,    prod1:9876, b:10911,     false",
        "a move that is undone,                 copy:10911, prod1:9876, b:10911,     false",
        "a container with changing addresses,   copy:10911, prod1:9876, third:10911, false",
        "a copy with further name servers,      copy:10911, other:9876, copy:10911,  false"
    })
    void storeKnowsItselfAsACopyWhereItCameFrom(
            String what, String inStaging, String nameServer, String address, boolean isCopy) {
        new HomeCluster(directory).settle(new Place(List.of("prod1:9876"), "b:10911"));
        new HomeCluster(directory).settle(new Place(List.of("staging1:9876"), inStaging));
        new HomeCluster(directory).settle(new Place(List.of("staging2:9876"), inStaging));

        assertThat(new HomeCluster(directory).returnsAsCopy(new Place(List.of(nameServer), address)))
                .as(what)
                .isEqualTo(isCopy);
    }

    @Test
    void storedOriginLastsUntilItsNameServersAcceptTheStore() throws IOException {
        install("last-cluster-origin");
        Files.move(directory.resolve("last-cluster-origin"), directory.resolve(HomeCluster.FILE));
        HomeCluster home = new HomeCluster(directory);
        Place production = new Place(List.of("prod1:9876"), "copy:10911");
        assertThat(home.returnsAsCopy(production)).isTrue();

        home.settle(production);
        home.settle(new Place(List.of("staging1:9876"), "copy:10911"));

        assertThat(home.returnsAsCopy(production)).isFalse();
    }

    @Test
    void storedPeersAreRead() throws IOException {
        install("last-cluster-peers");
        Files.move(directory.resolve("last-cluster-peers"), directory.resolve(HomeCluster.FILE));

        assertThat(new HomeCluster(directory).last().knownPeers()).containsExactly("master:10911");
    }
}
