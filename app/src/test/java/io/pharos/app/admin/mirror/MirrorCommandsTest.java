package io.pharos.app.admin.mirror;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.RegionChanges;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.RegionRig;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.mirror.SwitchRegion;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.namesrv.GetBrokerMemberGroup;
import io.pharos.protocol.route.BrokerMemberGroup;
import io.pharos.suite.internal.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code pharos mirror}, and the guide to disaster recovery. */
@Timeout(300)
@Tag(Tags.INTEGRATION)
class MirrorCommandsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private RegionRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    private void startWithTopic(String... settings) throws Exception {
        rig = new RegionRig(directory, settings);
        rig.startAll();
        rig.ok("topic create orders --queues 1");
    }

    private List<String> send(ReplicaRig region, String prefix, int count) {
        return region.send(region.awaitHealthy(), prefix, count, 0);
    }

    @Test
    void switchFindsANewMasterThatDidNotRespondToItsSearch() throws Exception {
        startWithTopic();
        rig.eventually("mirror switch --to west");
        Mirror found = await().until(
                        () -> MirrorSearch.everywhere(rig.west.admin()).value().get(0),
                        mirror -> mirror.master().isPresent()
                                && mirror.in("west").values().stream()
                                        .allMatch(status -> status.problem().isEmpty()));
        String master = found.master().orElseThrow().getKey();
        found.statuses().remove(master);

        assertThat(new RegionChanges(rig.west.admin(), Duration.ofMinutes(1))
                        .switchTo(found, "west")
                        .master())
                .isEqualTo(master);
    }

    @Test
    void newRegionListsTheMembersThatHaveNotReachedItYet() throws Exception {
        startWithTopic();
        BrokerClient east = rig.master(rig.east);
        Membership membership = new Membership(
                "billing",
                "CONSUME_PASSIVELY",
                "CLUSTERING",
                "CONSUME_FROM_LAST_OFFSET",
                false,
                new TreeMap<>(Map.of("orders", Subscription.toTags("orders", "*", 1))));
        Function<String, HeartBeat> heartbeat = clientId -> HeartBeat.of(
                new HeartBeatBody(clientId, new TreeSet<>(), new TreeMap<>(Map.of("billing", membership)), 0, false));
        List.of("first", "second").forEach(clientId -> east.call(heartbeat.apply(clientId)));

        rig.eventually("mirror switch --to west");
        BrokerClient west = rig.master(rig.west);
        west.call(heartbeat.apply("first"));

        Supplier<List<String>> members =
                () -> west.read(new GetConsumerListByGroup("billing"), GetConsumerListByGroup.Answer::decode)
                        .clientIds();
        assertThat(members.get()).containsExactly("first", "second");
        east.call(new UnregisterClient("second", null, "billing"));
        await().atMost(Duration.ofSeconds(50)).until(members::get, List.of("first")::equals);
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private void awaitRoutesTo(ReplicaRig region) {
        Set<String> expected =
                Set.of(region.broker(1).ref().address(), region.broker(2).ref().address());
        for (ReplicaRig nameServer : List.of(rig.east, rig.west)) {
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(Roster.read(nameServer.admin())
                                    .views()
                                    .get(nameServer.nameServer(1))
                                    .brokers()
                                    .get("broker-a")
                                    .addresses())
                            .containsKey(0L)
                            .hasSize(2)
                            .allSatisfy((id, address) -> assertThat(address).isIn(expected)));
        }
    }

    @Test
    void drillKeepsMessagesAndRefusesBadInput() throws Exception {
        startWithTopic();
        List<String> before = send(rig.east, "a", 5);
        awaitRoutesTo(rig.east);
        assertThat(rig.expect(1, "mirror switch --to wets")).contains("did you mean 'west'");
        assertThat(rig.expect(1, "mirror promote west --yes"))
                .contains("reachable and healthy", "mirror switch --to west");
        assertThat(rig.expect(1, "mirror status --broker other")).contains("does not exist");
        assertThat(rig.expect(1, "broker elect broker-a --force --yes --controller " + rig.west.controller(1)))
                .contains("is a standby");
        assertThat(rig.ok("mirror switch --to east")).contains("was already active");
        assertThat(rig.ok("mirror promote east")).contains("was already active");
        assertThat(rig.run("doctor").out()).doesNotContain("mirror", "standby");
        assertThat(rig.run("restart --dry-run --force").out())
                .contains(
                        rig.west.broker(1).ref().address(),
                        rig.west.broker(2).ref().address());

        assertThat(rig.follow("Drill: switch and switch back"))
                .contains("broker-a east 0 -", "Region west is now active", "written-in-the-west", "broker-a east 2 -");

        awaitRoutesTo(rig.east);
        // A standby relays what a client with an old route sends.
        List<String> all = join(before, rig.west.send(1, "b", 2, 0));
        rig.east.awaitMessagesEverywhere(all);
        rig.west.awaitMessagesEverywhere(all);
        assertThat(rig.ok("mirror recover broker-a")).contains("No replica of broker-a has saved messages");
    }

    @Test
    void promotionSkipsNothingAndRecoveryBringsTheTailBack() throws Exception {
        startWithTopic(
                "tieredStoreUrl=file://" + directory.resolve("bucket"),
                "tieredWindowSeconds=1",
                "timerPrecisionMs=100");
        rig.ok("topic create events --batched --queues 1");
        rig.ok("group create readers");
        List<String> copied = send(rig.east, "a", 3);
        rig.master(rig.east).commit("readers", "orders", 0, 3);
        await().until(() -> Files.exists(directory.resolve("bucket/owner")));
        rig.awaitCopied(rig.east, rig.west);
        rig.west.stop(1);
        rig.west.stop(2);
        List<String> unsent = send(rig.east, "lost", 4);
        rig.master(rig.east).commit("readers", "orders", 0, 7);
        sendOtherKinds();
        rig.stop(rig.east);
        rig.start(rig.west);

        assertThat(rig.expect(2, "mirror promote west")).contains("add --yes");
        assertThat(rig.expect(1, "mirror switch --to west")).contains("mirror promote west");
        assertThat(rig.run("doctor").out()).contains("pharos mirror promote");
        assertThat(rig.follow("After a disaster")).contains("would become the master", "in epoch 1000000");
        List<String> newer = join(copied, send(rig.west, "b", 6));
        assertPullResumesAt("readers", 3, 7);
        await().until(() -> Files.readString(directory.resolve("bucket/owner")).contains("generation=1"));

        rig.east.startNameServers();
        rig.start(rig.east);
        rig.awaitCopied(rig.west, rig.east);
        // The name server that has returned lists the old slave too, until its route snapshot expires.
        await().untilAsserted(() -> assertThat(
                        Roster.read(rig.east.admin()).broker("broker-a").ref().master())
                .isEqualTo(rig.master(rig.west).ref().address()));
        rig.east.awaitMessagesEverywhere(newer);
        assertThat(rig.master(rig.west).offsets().entries().toString())
                .contains("=3")
                .doesNotContain("=7");
        assertThat(rig.run("doctor").out()).contains("pharos mirror recover broker-a");
        assertThat(rig.expect(1, "mirror recover broker-a --resend"))
                .contains("lacks the topics [late]", "Nothing was sent");
        rig.ok("topic create late");

        assertThat(rig.follow("When the old region returns"))
                .contains("events 3", "orders 7", "Sent 11 messages.", "Region east is now active");
        rig.east.awaitMessagesEverywhere(join(join(newer, unsent), List.of("committed")));
        assertThat(rig.ok("consume events --count 3")).contains("e0", "e1", "e2");
        assertThat(rig.ok("transaction list")).contains("undecided-id");
        assertThat(rig.master(rig.east).read(new ListTimers(TimerKey.FIRST), ListTimers::decodePage))
                .hasSize(1);
        assertThat(rig.ok("mirror recover broker-a")).contains("No replica");
        rig.eventually("storage verify");
    }

    @Test
    void promotionResetsGroupsThatPoppedOnceOrHaveNoOffsetAndNamesAGroupThatIsDown() throws Exception {
        startWithTopic();
        rig.ok("group create readers");
        rig.ok("group create uncommitted");
        send(rig.east, "popped", 1);
        try (PharosClient client = PharosClient.builder(rig.nameServers())
                        .requestTimeout(Duration.ofMinutes(1))
                        .connect();
                PopConsumer consumer = client.consumer("readers")
                        .subscribe("orders")
                        .startFrom(StartPosition.EARLIEST)
                        .startPopping()) {
            consumer.ack(
                    await().until(() -> consumer.receive(1, HOUR, Duration.ofSeconds(1)), popped -> !popped.isEmpty())
                            .get(0));
        }
        send(rig.east, "pulled", 2);
        rig.master(rig.east).commit("readers", "orders", 0, 3);
        await().untilAsserted(() ->
                assertThat(rig.west.broker(1).offsets().entries().toString()).contains("=3"));
        rig.awaitCopied(rig.east, rig.west);
        rig.west.start(3, "brokerName=broker-b");
        rig.west.stop(3);
        rig.stop(rig.east);

        await().untilAsserted(() -> assertThat(rig.expect(1, "mirror promote west --yes"))
                .contains("active for broker-a", "warning: no replica of broker-b", "incomplete, broker-b"));
        send(rig.west, "new", 6);
        assertPullResumesAt("readers", 3, 7);
        assertPullResumesAt("uncommitted", 3, 7);
        assertPullResumesAt("createdInTheLostTail", 3, 20);
        BrokerClient master = rig.master(rig.west);
        master.call(new QueryConsumerOffset("starting", "orders", 0, null), ResponseCode.QUERY_NOT_FOUND);
        master.call(new GetMaxOffset("orders", 0, true));
        for (PullMessage served :
                List.of(pullAt("uncommitted", 3), pullAt("starting", 7), pullAt("TOOLS_CONSUMER", 7))) {
            assertThat(master.call(served).code()).isEqualTo(ResponseCode.SUCCESS);
        }
        rig.ok("mirror promote west --yes --broker broker-a");
    }

    /** A batch, a timer, three transactions, and a message to a topic that the standbys do not have. */
    private void sendOtherKinds() {
        rig.ok("topic create late");
        Messages.send(rig.master(rig.east), "late", "late");
        Messages.send(
                rig.master(rig.east),
                "orders",
                SysFlag.PREPARED,
                "undecided".getBytes(StandardCharsets.UTF_8),
                "TRAN_MSG=true",
                "PGROUP=absent",
                "UNIQ_KEY=undecided-id");
        try (PharosClient client = PharosClient.connect(rig.nameServers())) {
            Producer producer = client.producer()
                    .group("sellers")
                    .sendTimeout(HOUR)
                    .transactionChecker(message -> TransactionChecker.Outcome.ROLLBACK, "orders")
                    .start();
            IntStream.range(0, 3)
                    .mapToObj(number -> producer.sendAsync(Message.of("events", "e" + number)))
                    .toList()
                    .forEach(CompletableFuture::join);
            producer.send(
                    Message.of("orders", "timed").withDeliveryTime(Instant.now().plus(HOUR)));
            producer.prepare(Message.of("orders", "rolled back")).rollback();
            producer.prepare(Message.of("orders", "committed")).commit();
        }
    }

    /** A consumer that can seek, and has read the lost messages, is sent back to its group's offset. */
    private void assertPullResumesAt(String group, long stored, long ahead) {
        Command response = rig.master(rig.west).call(pullAt(group, ahead), ResponseCode.PULL_OFFSET_MOVED);
        assertThat(response.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(PullMessage.Answer.from(response.ext()).nextOffset()).isEqualTo(stored);
    }

    private static PullMessage pullAt(String group, long offset) {
        return new PullMessage(
                false,
                group,
                "orders",
                0,
                offset,
                32,
                PullMessage.SUBSCRIPTION,
                0,
                0,
                "*",
                0,
                Subscription.TAG,
                Integer.MAX_VALUE);
    }

    @Test
    void lagLimitStopsSendsButNotTheSettingThatLiftsIt() throws Exception {
        startWithTopic("mirrorMaxLagSeconds=2", "metricsPort=0");
        rig.awaitCopied(rig.east, rig.west);
        String standby = rig.west.broker(1).ref().address();
        assertThat(rig.expect(1, "mirror remove broker-a " + standby)).contains("is connected");
        rig.west.stop(1);
        await().untilAsserted(() -> assertThat(rig.expect(1, "mirror switch --to west"))
                .contains("has 1 standbys", "minInSyncReplicas is 2"));
        await().ignoreExceptions().until(() -> send(rig.east, "a", 1).size() == 1);
        rig.west.stop(2);

        await().untilAsserted(() -> assertThatThrownBy(() -> send(rig.east, "b", 1))
                .hasMessageContaining("no standby is within mirrorMaxLagSeconds=2"));
        assertThat(rig.run("doctor").out()).contains("mirrorMaxLagSeconds", "pharos mirror remove broker-a " + standby);
        assertThat(rig.east.metrics(rig.east.awaitHealthy()))
                .containsPattern("pharos_mirror_lag_seconds\\{.*standby_region=\"west\".*} ([2-9]|\\d\\d+)\\.")
                .containsPattern("pharos_mirror_connected_standbys\\S* 0")
                .containsPattern("pharos_mirror_standby\\S* 0");
        rig.ok("config set mirrorMaxLagSeconds=0 --yes");
        assertThat(send(rig.east, "c", 1)).hasSize(1);
        rig.ok("mirror remove broker-a " + standby);
        assertThat(rig.master(rig.east)
                        .read(new GetMirrorStatus(), GetMirrorStatus.Status::decode)
                        .standbys())
                .extracting(GetMirrorStatus.Standby::address)
                .containsExactly(rig.west.broker(2).ref().address());
    }

    @Test
    void onlyStandbyMayNotStopUnderALagLimit() throws Exception {
        rig = new RegionRig(directory, "mirrorMaxLagSeconds=600", "minInSyncReplicas=1");
        rig.east.start(1);
        rig.west.start(1);
        rig.awaitReady("west");
        String check = "ok-to-stop " + rig.west.broker(1).ref().address();

        await().untilAsserted(() ->
                assertThat(rig.expect(1, check)).contains("sends would fail after mirrorMaxLagSeconds=600"));
        rig.ok("config set mirrorMaxLagSeconds=0 --yes");
        rig.eventually(check);
    }

    @Test
    void refusedMessageDoesNotStopTheRecoveryOfOthers() throws Exception {
        rig = new RegionRig(directory, "minInSyncReplicas=1");
        rig.east.start(1);
        rig.west.start(1);
        rig.awaitReady("west");
        rig.ok("topic create orders --queues 1");
        rig.west.awaitMessagesEverywhere(send(rig.east, "copied", 1));
        rig.west.stop(1);
        rig.east.send(1, "large", 2, 100_000);
        send(rig.east, "small", 1);
        rig.east.stop(1);
        rig.west.start(1, "maxMessageSize=65536");
        rig.eventually("mirror promote west --yes");
        rig.east.start(1);
        rig.awaitReady("east");

        assertThat(rig.expect(1, "mirror recover broker-a --resend"))
                .contains("sent 1 messages", "refused 2 to orders", "All stay saved");
        rig.west.awaitMessagesEverywhere(List.of("copied0", "small0"));
        assertThat(rig.ok("mirror recover broker-a")).contains("orders 3");

        assertThat(rig.expect(1, "drain broker-a --yes --deadline 0s")).contains("refused", "has saved messages");
        String status = "drain status broker-a";
        assertThat(rig.expect(1, status)).contains("has saved messages");
        rig.ok("mirror recover broker-a --discard --yes");
        assertThat(rig.expect(1, status)).doesNotContain("has saved messages");
    }

    @Test
    void recoveryKeepsEachQueueInOrderAndOmitsRecalledMessages() throws Exception {
        rig = new RegionRig(directory, "minInSyncReplicas=1");
        rig.east.start(1);
        rig.west.start(1);
        rig.awaitReady("west");
        rig.ok("topic create orders --queues 8");
        List<String> copied = send(rig.east, "copied", 1);
        rig.west.awaitMessagesEverywhere(copied);
        rig.west.stop(1);
        List<String> unsent = send(rig.east, "step", 12);
        try (PharosClient client = PharosClient.builder(rig.nameServers())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            Producer producer = client.producer().sendTimeout(HOUR).start();
            Instant due = Instant.now().plus(HOUR);
            producer.send(Message.of("orders", "pending").withDeliveryTime(due));
            producer.recall(requireNonNull(
                    producer.send(Message.of("orders", "recalled").withDeliveryTime(due))
                            .recallHandle()));
        }
        rig.east.stop(1);
        rig.west.start(1);
        rig.eventually("mirror promote west --yes");
        rig.east.start(1);
        rig.awaitReady("east");

        String listed = rig.ok("mirror recover broker-a");
        rig.ok("mirror recover broker-a --resend");

        assertAll(
                () -> assertThat(listed).contains("orders 13", "pending").doesNotContain("recalled"),
                () -> assertThat(rig.west.messages(1)).isEqualTo(join(copied, unsent)));
    }

    @Test
    void switchRefusesAStandbyWithAShorterRetention() throws Exception {
        rig = new RegionRig(directory, "minInSyncReplicas=1");
        rig.east.start(1, "fileReservedTime=720");
        rig.west.start(1);
        String difference = "fileReservedTime=72 instead of 720";

        await().untilAsserted(() ->
                assertThat(rig.expect(1, "mirror switch --to west")).contains(difference));
        await().untilAsserted(() -> assertThat(rig.run("doctor").out()).contains(difference));

        rig.eventually("config set fileReservedTime=720 --yes");
        rig.awaitReady("west");
    }

    @Test
    void twoGroupsSwitchWithAPeerAccessKeyAndNoAllowList() throws Exception {
        Path credentials = Files.writeString(directory.resolve("credentials.json"), """
                {"credentials": [{"accessKey": "brokers", "secretKey": "brokers-secret",
                  "planes": ["broker", "client"], "brokers": ["broker-a", "broker-b"]}]}
                """);
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        rig = new RegionRig(
                directory,
                Map.of("credentialsFile", credentials.toString(), "brokerSigned", "true"),
                "credentialsFile=" + credentials,
                "peerAccessKey=brokers",
                "brokerSigned=true",
                "haAllow=",
                "minInSyncReplicas=1");
        for (ReplicaRig region : List.of(rig.east, rig.west)) {
            region.start(1);
            region.start(2, "brokerName=broker-b");
        }
        await().untilAsserted(() ->
                assertThat(rig.ok("mirror switch --dry-run --to west")).contains("broker-a", "broker-b"));
        rig.ok("topic create orders --queues 1");

        for (String target : List.of("west", "east")) {
            rig.eventually("mirror switch --to " + target);
            assertThat(rig.ok("mirror status")).contains("broker-a " + target, "broker-b " + target);
            rig.awaitReady(target.equals("west") ? "east" : "west");
            ReplicaRig former = target.equals("west") ? rig.east : rig.west;
            former.send(1, target, 1, 0);
            former.send(2, target, 1, 0);
        }
        rig.east.awaitMessagesEverywhere(List.of("west0", "east0"));
        rig.west.awaitMessagesEverywhere(List.of("west0", "east0"));
    }

    /** Apache RocketMQ's producers fail on a route without a master, and can look theirs up at any moment. */
    @Test
    void routesAlwaysHaveAMasterDuringPlannedChanges() throws Exception {
        startWithTopic();
        awaitRoutesTo(rig.east);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> lookups = CompletableFuture.runAsync(
                () -> {
                    while (!done.get()) {
                        assertThat(rig.east
                                        .admin()
                                        .read(
                                                rig.east.nameServer(1),
                                                new GetBrokerMemberGroup("DefaultCluster", "broker-a"),
                                                BrokerMemberGroup::decode)
                                        .addresses())
                                .containsKey(0L);
                    }
                },
                task -> new Thread(task, "route-lookups").start());
        try {
            rig.eventually("mirror switch --to west");
            rig.eventually("mirror switch --to east");
            int slave = 3 - rig.east.awaitHealthy();
            rig.east.awaitOutput(
                    "broker elect broker-a --replica " + rig.east.info(slave, "pharosReplicaId"), "is the master");
            await().until(() -> rig.east.awaitHealthy() == slave);
            awaitRoutesTo(rig.east);
        } finally {
            done.set(true);
        }
        lookups.join();
    }

    @Test
    void sealOutlastsRestartsUntilTheRegionTakesItBack() throws Exception {
        startWithTopic();
        List<String> before = send(rig.east, "a", 2);
        // The command would notice that the target has no controllers. They can also fail just after its check.
        rig.west.stopNameServers();
        assertThat(rig.expect(1, "mirror switch --to west")).contains("in region west, no controller is the leader");
        BrokerClient master = rig.master(rig.east);
        await().ignoreExceptions().untilAsserted(() -> master.call(new SwitchRegion("west", false)));
        await().until(() -> rig.run("mirror status").out().contains("broker-a east 0 west"));
        assertThat(rig.expect(1, "mirror switch --to east")).contains("a switch to region west is under way");

        rig.east.crash(1, 2);
        rig.start(rig.east);
        await().untilAsserted(() -> assertThatThrownBy(() -> rig.east.send(1, "refused", 1, 0))
                .hasMessageContaining("moving to region west"));

        assertThat(rig.eventually("mirror promote east --yes")).contains("is given up", "in epoch 2000000");
        List<String> all = join(before, send(rig.east, "b", 2));
        rig.awaitCopied(rig.east, rig.west);
        rig.west.startNameServers();
        rig.awaitReady("west");
        assertThat(rig.ok("mirror status")).contains("broker-a east 2 -");
        rig.west.awaitMessagesEverywhere(all);
    }

    @Test
    void regionThatReturnsEmptyFoundsNoNewGroup() throws Exception {
        startWithTopic();
        List<String> before = send(rig.east, "a", 2);
        rig.awaitCopied(rig.east, rig.west);
        rig.eventually("mirror switch --to west");
        rig.stop(rig.east);
        rig.east.moveAway(rig.east.nameServerDirectory(1));
        rig.east.moveAway(rig.east.directory(1));
        rig.east.moveAway(rig.east.directory(2));

        rig.east.startNameServers();
        rig.east.start(1);
        rig.east.start(2, "haAllow=");
        rig.awaitCopied(rig.west, rig.east);
        rig.east.awaitMessagesEverywhere(before);
        await().untilAsserted(() -> assertThat(rig.expect(1, "mirror switch --to east"))
                .contains(rig.east.broker(2).ref().address() + " would refuse", "haAllow"));
    }
}
