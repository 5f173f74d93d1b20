package io.pharos.app.admin.cluster;

import static io.pharos.admin.AdminFailure.Reason.INCOMPLETE;
import static io.pharos.admin.AdminFailure.Reason.INVALID_ARGUMENT;
import static io.pharos.admin.AdminFailure.Reason.NOT_FOUND;
import static io.pharos.admin.AdminFailure.Reason.REJECTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.AdminBuilder;
import io.pharos.admin.AdminFailure;
import io.pharos.admin.GroupDescription;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.TopicDescription;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.broker.Subscription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The public admin library, with two name servers and brokers in this process. */
class PharosAdminTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<PharosAdmin> admins = new ArrayList<>();

    @TempDir
    private Path directory;

    private OperatedCluster cluster;
    private PharosAdmin admin;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 2);
        admin = connect(builder());
    }

    @AfterEach
    void stop() {
        admins.forEach(PharosAdmin::close);
        cluster.close();
    }

    @Test
    void managesATopicOnEveryBroker() throws Exception {
        BrokerClient a = cluster.startBroker("a");
        cluster.startBroker("b");

        admin.topics().create("orders", 1, Map.of("dedup.window", "10m"));
        admin.topics().create("orders", 1, Map.of("dedup.window", "10m"));
        Messages.send(a, "orders", "one");
        admin.topics().addQueues("orders", 2);
        admin.topics().setAttributes("orders", Map.of("reserve.time", "1000"));

        assertThat(admin.topics().list()).containsExactly("orders");
        assertThat(admin.topics().describe("orders"))
                .isEqualTo(new TopicDescription(
                        "orders",
                        List.of(
                                new TopicDescription.Queue("a", 0, 0, 1),
                                new TopicDescription.Queue("a", 1, 0, 0),
                                new TopicDescription.Queue("b", 0, 0, 0),
                                new TopicDescription.Queue("b", 1, 0, 0)),
                        Map.of("dedup.window", "10m", "reserve.time", "1000")));
        assertFails(
                INCOMPLETE, "already exists with 2 read", () -> admin.topics().create("orders", 3));
        assertFails(REJECTED, "would hide messages", () -> admin.topics().addQueues("orders", 1));

        admin.topics().delete("orders");
        assertFails(NOT_FOUND, "orders", () -> admin.topics().describe("orders"));
    }

    @Test
    void movesAGroupsOffsetsAndReportsItsLag() throws Exception {
        BrokerClient a = cluster.startBroker("a");
        BrokerClient b = cluster.startBroker("b");
        admin.topics().create("orders", 1);
        admin.groups().create("billing", 3, Map.of());
        Messages.send(a, "orders", "one");
        Messages.send(a, "orders", "two");
        Messages.send(b, "orders", "three");

        admin.groups().skipToEnd("billing", "orders");
        assertThat(admin.groups().describe("billing").lag()).hasValue(0);
        admin.groups().resetOffsets("billing", "orders", Instant.EPOCH);

        assertThat(admin.groups().list()).containsExactly("billing");
        assertThat(admin.groups().describe("billing"))
                .isEqualTo(new GroupDescription(
                        "billing",
                        List.of(),
                        OptionalLong.of(3),
                        List.of(
                                new GroupDescription.Offset("orders", "a", 0, OptionalLong.of(0), 2),
                                new GroupDescription.Offset("orders", "b", 0, OptionalLong.of(0), 1))));
        assertThat(cluster.ok("group describe billing")).contains("lag 3");

        admin.groups().delete("billing");
        assertThat(admin.groups().list()).isEmpty();
    }

    @Test
    void broadcastingGroupHasNoLagAndCannotBeDeletedWhileOnline() throws Exception {
        BrokerClient a = cluster.startBroker("a");
        admin.topics().create("orders", 1);
        cluster.join(a, "caches", "cache-1", "BROADCASTING", Subscription.toTags("orders", "*", 1));

        assertThat(admin.groups().describe("caches"))
                .isEqualTo(new GroupDescription("caches", List.of("cache-1"), OptionalLong.empty(), List.of()));
        assertFails(REJECTED, "online members", () -> admin.groups().delete("caches"));
    }

    @Test
    void createsAnOrderedGroupAndChangesItsOrder() throws Exception {
        BrokerClient a = cluster.startBroker("a");
        admin.groups().createOrdered("billing", 3, Map.of());
        admin.groups().create("billing", 3, Map.of());
        assertThat(admin.groups().isOrdered("billing")).isTrue();

        admin.groups().setOrdered("billing", false);

        assertThat(admin.groups().isOrdered("billing")).isFalse();
        assertThat(a.groups().get("billing").retryMaxTimes()).isEqualTo(3);
        assertFails(INCOMPLETE, "without order", () -> admin.groups().createOrdered("billing", 3, Map.of()));
    }

    @Test
    void lagIncludesLiteTopics() throws Exception {
        cluster.startBroker("a");
        admin.topics().create("chats", 1, Map.of("message.type", "LITE"));
        admin.groups().create("gateways", 3, Map.of("lite.bind.topic", "chats"));
        cluster.ok("produce chats hello --lite alice");
        cluster.ok("consume chats -g gateways --lite alice --count 1");
        cluster.ok("produce chats again --lite alice");

        assertThat(admin.groups().describe("gateways").lag()).hasValue(1);
    }

    @Test
    void queryFailsWhileABrokerIsDownUnlessItIsNamedAsRetired() throws Exception {
        cluster.startBroker("a");
        cluster.startBroker("b");
        admin.groups().create("billing", 3, Map.of());
        cluster.stopBroker("b");

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertFails(
                        INCOMPLETE,
                        "b has no registered replica",
                        () -> admin.groups().describe("billing")));
        assertFails(INCOMPLETE, "retiredBroker", () -> admin.topics().list());
        admin.topics().create("orders", 1);
        admin.groups().delete("billing");

        PharosAdmin withoutB = connect(builder().retiredBroker("b"));
        withoutB.topics().create("orders", 1);
        assertThat(withoutB.topics().describe("orders").queues()).hasSize(1);
    }

    @Test
    void changeThatMissesAnUnreachableBrokerFails() throws Exception {
        cluster.startBroker("a");
        cluster.registerUnreachableBroker("b");

        assertFails(INCOMPLETE, "b: no response", () -> admin.topics().create("orders", 1));
        assertFails(INCOMPLETE, "b: no response", () -> admin.groups().create("billing", 3, Map.of()));
        assertFails(INCOMPLETE, "b: no response", () -> admin.topics().list());
    }

    @Test
    void oneNameServerIsEnough() throws Exception {
        cluster.startBroker("a");
        cluster.nameServer(1).stop();

        admin.topics().create("orders", 1);
        admin.groups().create("billing", 3, Map.of());

        assertThat(admin.groups().describe("billing").lag()).hasValue(0);
        admin.topics().delete("orders");
        assertThat(admin.topics().list()).isEmpty();
    }

    @Test
    void changeNeedsAClusterIfThereAreSeveral() throws Exception {
        cluster.startBroker("a", "brokerClusterName=east");
        cluster.startBroker("b", "brokerClusterName=west");

        assertFails(INVALID_ARGUMENT, "several clusters", () -> admin.topics().create("orders", 1));
        connect(builder().cluster("west")).topics().create("orders", 1);

        assertThat(admin.topics().describe("orders").queues())
                .containsExactly(new TopicDescription.Queue("b", 0, 0, 0));
    }

    @Test
    void signsRequestsAndRemovesTheRightsOnDeletedNames() throws Exception {
        cluster.startBroker(
                "a",
                "authenticationEnabled=true",
                "authorizationEnabled=true",
                "initAuthenticationUser={\"username\":\"admin\",\"password\":\"secret\"}");
        Path file = Files.writeString(
                directory.resolve("admin.json"),
                "{\"credentials\": [{\"accessKey\": \"admin\", \"secretKey\": \"secret\"}]}");
        String signed =
                " --credentials " + Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        cluster.ok("user create shop" + signed);
        cluster.ok("acl grant shop Sub Topic:orders Topic:kept Group:billing" + signed);
        assertFails(INCOMPLETE, "code 16", () -> admin.topics().create("orders", 1));

        PharosAdmin superUser = connect(builder().credentials("admin", "secret"));
        superUser.topics().create("orders", 1);
        superUser.groups().create("billing", 3, Map.of());
        superUser.topics().delete("orders");
        superUser.groups().delete("billing");

        assertThat(cluster.ok("acl list shop" + signed)).contains("Topic:kept").doesNotContain("orders", "billing");
    }

    @Test
    void refusesInvalidArgumentsAndUseAfterClose() {
        assertFails(INVALID_ARGUMENT, "name server", () -> PharosAdmin.connect("no port"));
        assertFails(INVALID_ARGUMENT, "at least one name server", () -> PharosAdmin.connect(""));
        assertFails(INVALID_ARGUMENT, "number of queues", () -> admin.topics().create("orders", 0));
        assertFails(INVALID_ARGUMENT, "retries", () -> admin.groups().create("billing", -1, Map.of()));

        PharosAdmin closed = builder().connect();
        closed.close();
        assertThatIllegalStateException().isThrownBy(() -> closed.topics().list());
    }

    private AdminBuilder builder() {
        return PharosAdmin.builder(cluster.addresses()).requestTimeout(TIMEOUT);
    }

    private PharosAdmin connect(AdminBuilder builder) {
        PharosAdmin connected = builder.connect();
        admins.add(connected);
        return connected;
    }

    private static void assertFails(AdminFailure.Reason reason, String text, ThrowingCallable call) {
        assertThatExceptionOfType(AdminFailure.class)
                .isThrownBy(call)
                .withMessageContaining(text)
                .extracting(AdminFailure::reason)
                .isEqualTo(reason);
    }
}
