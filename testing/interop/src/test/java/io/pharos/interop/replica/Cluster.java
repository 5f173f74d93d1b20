package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.LogSummary;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Subnet;
import io.pharos.interop.peer.Tmpfs;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three machines, each with a name server, a controller and a replica of one broker group. */
final class Cluster implements AutoCloseable {
    static final int MACHINES = 3;
    static final int SEGMENT_BYTES = 1 << 20;

    final Lab lab;
    final Optional<Subnet> subnet = Subnet.create(MACHINES);
    final List<String> controllers = newAddresses();
    final List<String> grpcEndpoints = newAddresses();
    final String nameServers = String.join(";", newAddresses());
    final Inspector inspector = Inspector.withShortTimeout(nameServers);
    final List<Machine> machines = new ArrayList<>();

    private final List<Tmpfs> disks = new ArrayList<>();
    private long retainedFrom;
    private Path directory;
    private List<String> brokerSettings;
    private Optional<Path> bucket = Optional.empty();
    private Optional<MigratedStore> origin = Optional.empty();

    /** The disk is empty if this test may not mount one. */
    record Machine(int host, Server nameServer, Server broker, Optional<Tmpfs> disk) {
        String address() {
            return broker.address;
        }

        @Override
        public String toString() {
            return address();
        }
    }

    Cluster(Lab lab) {
        this.lab = lab;
    }

    private List<String> newAddresses() {
        return IntStream.range(0, MACHINES)
                .mapToObj(host -> subnet.map(net -> net.address(host)).orElse("127.0.0.1") + ":" + TestPorts.reserve())
                .toList();
    }

    /** Starts brokers that upload to a shared directory, and keep little of their log. They accept standbys. */
    void startWithTier(Path directory) throws IOException {
        bucket = Optional.of(directory.resolve("bucket"));
        start(directory);
    }

    /** Starts brokers on copies of a {@link MigratedStore}. */
    void startMigrated(Path directory) throws IOException {
        origin = Optional.of(new MigratedStore());
        start(directory);
        MigratedStore.reuseTopic(this);
    }

    /** The directory of tiered storage, if there is one. */
    Optional<Path> bucket() {
        return bucket;
    }

    private List<String> withTier(List<String> settings) {
        Stream<String> tier = bucket.stream()
                .flatMap(path -> Stream.of(
                        "tieredStoreUrl=file://" + path,
                        "tieredWindowSeconds=2",
                        "tieredLocalBytes=" + 2 * SEGMENT_BYTES,
                        "tieredBackup=true",
                        "mirrorRegion=east",
                        "haAllow=" + network()));
        return Stream.concat(settings.stream(), tier).toList();
    }

    private List<String> withAlias(int host) {
        String alias = "advertisedAddresses=" + NameServerState.NETWORK + "=" + NameServerState.alias(host);
        return Stream.concat(brokerSettings.stream(), Stream.of(alias)).toList();
    }

    void start(Path directory) throws IOException {
        List<String> replicas = newAddresses();
        String peers = IntStream.range(0, MACHINES)
                .mapToObj(host -> "n" + host + "-" + controllers.get(host))
                .collect(Collectors.joining(";"));
        String operators = "operatorAllow=" + network();
        this.directory = directory;
        for (int host = 0; host < MACHINES; host++) {
            List<String> prefix = subnet.isPresent() ? subnet.get().prefix(host) : List.of();
            List<String> controller = List.of(
                    operators,
                    "peers=" + nameServers,
                    "peerPollIntervalMillis=1000",
                    "networkListeners=" + NameServerState.NETWORK + "=" + TestPorts.reserve(),
                    "enableControllerInNamesrv=true",
                    "controllerDLegerPeers=" + peers,
                    "controllerDLegerSelfId=n" + host,
                    "controllerRaftPortOffset=1");
            List<String> replica = List.of(
                    operators,
                    "brokerName=" + Inspector.GROUP,
                    "namesrvAddr=" + nameServers,
                    "enableControllerMode=true",
                    "controllerAddr=" + String.join(";", controllers),
                    "grpcServerPort=" + grpcEndpoints.get(host).split(":", -1)[1],
                    // gRPC clients then need no new route after a failover, which takes them up to 30 s.
                    "grpcRouteMode=PROXY",
                    // Unlike a disk, tmpfs needs space to read the unwritten part of a large hash table.
                    "maxHashSlotNum=1000",
                    "mappedFileSizeCommitLog=" + SEGMENT_BYTES,
                    History.DELAY_LEVELS,
                    "flushConsumerOffsetInterval=2000",
                    "transactionTimeOut=2000",
                    "transactionCheckInterval=2000",
                    "transactionCheckMax=1000");
            brokerSettings = withTier(replica);
            Path mountPoint = Files.createDirectory(directory.resolve("disk" + host));
            Optional<Tmpfs> disk = disks.size() == host ? Tmpfs.mount(mountPoint) : Optional.empty();
            disk.ifPresent(disks::add);
            if (origin.isPresent()) {
                origin.get().writeTo(mountPoint.resolve("store"));
            }
            String nameServer = nameServers.split(";", -1)[host];
            machines.add(new Machine(
                    host,
                    new Server(lab, prefix, "nameserver", nameServer, directory.resolve("n" + host), controller),
                    new Server(lab, prefix, "broker", replicas.get(host), mountPoint.resolve("store"), withAlias(host)),
                    disk));
        }
        awaitRepaired();
    }

    private String network() {
        return subnet.map(Subnet::range).orElse("127.0.0.1");
    }

    /** Starts the region {@code west} on the first machine, with the brokers' settings. Needs {@link #startWithTier}. */
    SmallRegion startStandbys() throws IOException {
        SmallRegion west = new SmallRegion(
                lab,
                subnet.map(net -> net.prefix(0)).orElse(List.of()),
                subnet.map(net -> net.address(0)).orElse("127.0.0.1"),
                Files.createTempDirectory(directory, "west"),
                "operatorAllow=" + network());
        west.startBrokers(Stream.concat(
                        brokerSettings.stream().filter(setting -> !setting.startsWith("mirrorRegion=")),
                        Stream.of("mirrorRegion=west", "mirrorStandby=true", "leaveRelaySeconds=0"))
                .toList());
        return west;
    }

    boolean hasOwnDisks() {
        return disks.size() == MACHINES;
    }

    List<Server> brokers() {
        return machines.stream().map(Machine::broker).toList();
    }

    List<Machine> without(Machine machine) {
        return machines.stream().filter(other -> !other.equals(machine)).toList();
    }

    Machine at(String address) {
        return machines.stream()
                .filter(machine -> machine.address().equals(address))
                .findFirst()
                .orElseThrow();
    }

    BrokerClient client(Machine machine) {
        return inspector.broker(machine.address());
    }

    long logStart(Machine machine) {
        return client(machine).runtime().stats().number("commitLogMinOffset");
    }

    long logEnd(Machine machine) {
        return client(machine).runtime().stats().number("commitLogMaxOffset");
    }

    /** Allows every replica to lack the log before an offset. */
    void expireBefore(long offset) {
        retainedFrom = offset;
    }

    /** Waits until all replicas are in sync and none lacks data, so that another one may lose some. Returns the master. */
    Machine awaitRepaired() {
        AtomicReference<String> master = new AtomicReference<>();
        Inspector.eventually("repaired replicas").untilAsserted(() -> {
            List<Replica> replicas = inspector.state().groups().get(0).replicas();
            List<Replica> complete = replicas.stream().filter(this::isComplete).toList();
            assertThat(complete).as("%s", replicas).hasSize(MACHINES);
            if (bucket.isEmpty()) {
                assertThat(complete.stream()
                                .map(replica -> replica.log().start())
                                .distinct())
                        .as("log starts of %s", replicas)
                        .hasSize(1);
            }
            master.set(complete.stream()
                    .filter(replica -> replica.role() == Replica.Role.MASTER)
                    .findFirst()
                    .orElseThrow()
                    .address());
        });
        return at(master.get());
    }

    private boolean isComplete(Replica replica) {
        LogSummary log = replica.log();
        return replica.problem() == null
                && Boolean.TRUE.equals(replica.inSync())
                && log != null
                && log.corruptAt() == null
                && (bucket.isPresent() ? !log.lacksUnexpired() : log.start() <= retainedFrom);
    }

    @Override
    public void close() {
        inspector.close();
        lab.close();
        disks.forEach(Tmpfs::close);
        subnet.ifPresent(Subnet::close);
    }
}
