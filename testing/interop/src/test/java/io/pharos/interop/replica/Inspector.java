package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.TlsClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** Reads the state of one broker group from outside. */
final class Inspector implements AutoCloseable {
    static final String GROUP = "broker-a";
    static final String TOPIC = "orders";
    static final int QUEUES = 4;
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    final AdminClient client;

    /** A position in the topic. */
    record Position(int queue, long offset) {}

    Inspector(String nameServers) {
        this(nameServers, null);
    }

    Inspector(String nameServers, @Nullable Credential credential) {
        this(nameServers, credential, null, Duration.ofSeconds(30));
    }

    /** For tests that poll frozen or unreachable servers. They must repeat each request that fails. */
    static Inspector withShortTimeout(String nameServers) {
        return new Inspector(nameServers, null, null, Duration.ofSeconds(5));
    }

    static Inspector withTls(String nameServers, Credential credential, TlsClientConfig tls) {
        return new Inspector(nameServers, credential, tls, Duration.ofSeconds(30));
    }

    private Inspector(
            String nameServers, @Nullable Credential credential, @Nullable TlsClientConfig tls, Duration timeout) {
        client = new AdminClient(
                new AdminConfig(List.of(nameServers.split(";", -1)), timeout, tls, credential), Clock.system());
    }

    static ConditionFactory eventually(String what) {
        return await(what)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .conditionEvaluationListener(new SlowWaitLogger(what));
    }

    /** As {@link #eventually}, without the delay before the first check. */
    static ConditionFactory nowOrEventually(String what) {
        return eventually(what).pollDelay(Duration.ZERO);
    }

    BrokerClient broker(String address) {
        return new BrokerClient(client, new BrokerRef("DefaultCluster", GROUP, address, List.of()));
    }

    ClusterSnapshot state() {
        return ClusterSnapshot.read(Roster.read(client), false);
    }

    /** Waits until this many replicas are healthy, and returns the master's address. */
    String awaitHealthy(int replicas) {
        AtomicReference<String> master = new AtomicReference<>();
        eventually("healthy replicas").untilAsserted(() -> {
            List<Replica> healthy = state().groups().get(0).replicas().stream()
                    .filter(replica -> replica.problem() == null && !Boolean.FALSE.equals(replica.inSync()))
                    .toList();
            assertThat(healthy).hasSize(replicas);
            master.set(healthy.stream()
                    .filter(replica -> replica.role() == Replica.Role.MASTER)
                    .findFirst()
                    .orElseThrow()
                    .address());
        });
        return master.get();
    }

    void createTopic(String topic) {
        createTopic(topic, Map.of());
    }

    void createTopic(String topic, Map<String, String> attributes) {
        TopicAdmin topics = new TopicAdmin(client);
        eventually("the topic")
                .untilAsserted(() -> assertThat(topics.create(
                                new Scope(null, List.of()),
                                topic,
                                new TopicChange(QUEUES, QUEUES, null, null, attributes)))
                        .allMatch(Outcome::ok));
    }

    /** The bodies of all messages of {@link #TOPIC} on one replica. */
    Map<Position, String> messages(String address) {
        return records(address, TOPIC).stream()
                .collect(Collectors.toMap(
                        record -> new Position(record.queueId(), record.queueOffset()),
                        record -> UTF_8.decode(record.body()).toString()));
    }

    /** All retained messages of a topic on one replica. */
    List<MessageRecord> records(String address, String topic) {
        return records(address, topic, QUEUES);
    }

    List<MessageRecord> records(String address, String topic, int queues) {
        BrokerClient broker = broker(address);
        List<MessageRecord> records = new ArrayList<>();
        List<QueueRange> ranges = broker.ranges(topic, queues);
        for (int queue = 0; queue < queues; queue++) {
            QueueRange range = ranges.get(queue);
            QueueCursor cursor = new QueueCursor(broker, topic, queue, range.min(), range.max());
            while (cursor.hasNext()) {
                records.addAll(cursor.next());
            }
        }
        return records;
    }

    /** The master's address according to the name servers. */
    String routedMaster() {
        return Roster.read(client).broker(GROUP).ref().address();
    }

    /** The members according to the controllers' leader. */
    List<GetSyncStateData.Replica> syncStateSet(List<String> controllers) {
        ControllerAdmin admin = new ControllerAdmin(client);
        String leader = admin.voters(controllers).stream()
                .filter(voter -> voter.role() == ControllerAdmin.Role.LEADER)
                .findFirst()
                .orElseThrow()
                .address();
        return client
                .read(leader, new GetSyncStateData(List.of(GROUP)), GetSyncStateData::decodeGroups)
                .get(0)
                .replicas()
                .stream()
                .filter(GetSyncStateData.Replica::inSync)
                .toList();
    }

    /** Waits until the commit logs end at the same offset, and compares their bytes. */
    void assertEqualLogs(List<Server> brokers) throws IOException {
        long end = eventually("equal log ends")
                .until(
                        () -> brokers.stream()
                                .map(server ->
                                        broker(server.address).runtime().stats().number("commitLogMaxOffset"))
                                .distinct()
                                .toList(),
                        ends -> ends.size() == 1)
                .get(0);
        List<Path> segments = brokers.get(0).segments();
        assertThat(segments).isNotEmpty();
        for (Path segment : segments) {
            long used = end - Long.parseLong(segment.getFileName().toString());
            for (Server other : used > 0 ? brokers : List.<Server>of()) {
                assertEqualBytes(segment, other.directory.resolve("commitlog").resolve(segment.getFileName()), used);
            }
        }
    }

    static void assertEqualBytes(Path segment, Path copy, long length) throws IOException {
        long difference = Files.mismatch(segment, copy);
        assertThat(difference < 0 || difference >= length)
                .as("%s differs from %s at byte %d", copy, segment, difference)
                .isTrue();
    }

    @Override
    public void close() {
        client.close();
    }
}
