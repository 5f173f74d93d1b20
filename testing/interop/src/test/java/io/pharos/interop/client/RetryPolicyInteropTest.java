package io.pharos.interop.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.InProcessCommand;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.interop.client.FailingConsumers.Kind;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Standalone;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each kind of consumer fails one message in a group of its own. All run at once, on the same clock as their broker. */
@Tag(Tags.INTEGRATION)
class RetryPolicyInteropTest {
    private static final String TOPIC = "orders";
    private static final String BACKOFF = "100ms,200ms,50ms";
    private static final List<Integer> DELAY_MILLIS = List.of(100, 200, 50);
    private static final int UNSET = 16;
    private static final List<Integer> LIMITS = List.of(2, UNSET, 20);

    private static final Lab LAB = new Lab(RetryPolicyInteropTest.class);
    private static final Map<String, List<Long>> CALLS = new ConcurrentHashMap<>();
    private static Standalone servers;
    private static AdminClient admin;
    private static PharosClient client;
    private static FailingConsumers consumers;

    @BeforeAll
    static void start() throws Exception {
        System.setProperty("rocketmq.log.root", "target/lab/RetryPolicyInteropTest");
        int httpPort = TestPorts.reserve();
        servers = LAB.standalone("--set", "grpcServerPort=0", "--set", "httpServerPort=" + httpPort)
                .awaitGreeting();
        admin = new AdminClient(
                new AdminConfig(List.of(servers.nameServer()), Duration.ofMinutes(1), null, null), Clock.system());
        client = PharosClient.builder(servers.nameServer())
                .requestTimeout(Duration.ofMinutes(1))
                .connect();
        consumers = new FailingConsumers(servers, httpPort, client);
        run("topic create " + TOPIC + " --queues 1");
        send();
        for (Kind kind : Kind.values()) {
            startWithOtherSettings(kind);
            for (int limit : LIMITS) {
                String group = kind + "-" + limit;
                create(
                        group,
                        (limit == UNSET ? "" : " --max-retries " + limit)
                                + (kind == Kind.GRPC_FIFO ? " --ordered" : ""));
                startConsumer(kind, group);
            }
        }
    }

    /** After 16 retries, Apache's pop consumer throws instead of reporting the failure of a message that is younger than 10 s. */
    private static void send() {
        long bornMillis = Clock.system().wallMillis() - 60_000;
        admin.call(
                servers.broker(),
                new SendMessage(
                        SendMessage.Form.SHORT,
                        "shop",
                        TOPIC,
                        "TBW102",
                        1,
                        0,
                        0,
                        bornMillis,
                        0,
                        "",
                        0,
                        false,
                        null,
                        false,
                        UTF_8.encode("poison")));
    }

    /** The group is paused, and has no retry queue. */
    private static void startWithOtherSettings(Kind kind) throws Exception {
        String group = kind + "-other";
        create(group, " --attribute consume.paused=true");
        String settings = "{\"groupName\":\"%s\",\"retryQueueNums\":0,\"retryMaxTimes\":2,\"consumeMessageOrderly\":%s}"
                .formatted(group, kind == Kind.GRPC_FIFO);
        admin.call(servers.broker(), new CreateGroup(GroupConfig.decode(UTF_8.encode(settings))));
        startConsumer(kind, group);
    }

    private static void startConsumer(Kind kind, String group) throws Exception {
        if (kind == Kind.APACHE_POP) {
            admin.call(servers.broker(), new SetRequestMode(TOPIC, group, true, 0));
        }
        consumers.start(kind, group, TOPIC, recorder(group));
    }

    @AfterAll
    static void stop() {
        consumers.close();
        client.close();
        admin.close();
        LAB.close();
    }

    private static String run(String line) {
        InProcessCommand result =
                InProcessCommand.run((line + " --timeout 60s -n " + servers.nameServer()).split(" ", -1));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** With an offset, no consumer starts at the end. Apache's would find a new retry topic only after 30 s. */
    private static void create(String group, String options) {
        run("group create " + group + " --backoff " + BACKOFF + options);
        admin.call(servers.broker(), new UpdateConsumerOffset(group, TOPIC, 0, 0));
        if (group.contains("APACHE")) {
            admin.call(
                    servers.broker(),
                    new CreateTopic(
                            new TopicConfig(Names.RETRY + group, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()),
                            "TBW102",
                            null));
            await().ignoreExceptions()
                    .untilAsserted(() ->
                            admin.call(servers.nameServer(), new GetRouteInfo(Names.RETRY + group, true, false, null)));
        }
    }

    private static Runnable recorder(String group) {
        List<Long> times = new CopyOnWriteArrayList<>();
        CALLS.put(group, times);
        return () -> times.add(Clock.system().wallMillis());
    }

    private static boolean hasDeadLetter(String group) {
        return !new DeadLetters(admin).list(group, 1).value().isEmpty();
    }

    private static List<Long> callsUntilDeadLetter(String group) {
        await().untilAsserted(() -> assertThat(hasDeadLetter(group))
                .as("%s has a dead letter after %s", group, CALLS.get(group))
                .isTrue());
        return CALLS.get(group);
    }

    static Stream<Arguments> cases() {
        return Stream.of(Kind.values()).flatMap(kind -> LIMITS.stream().map(limit -> Arguments.of(kind, limit)));
    }

    /** With a client's default delays, 16 retries would take hours. */
    @ParameterizedTest
    @MethodSource("cases")
    void consumerFollowsTheGroupsLimitAndBackoff(Kind kind, int limit) {
        String group = kind + "-" + limit;
        List<Long> calls = CALLS.get(group);
        if (kind == Kind.ORDERED_LISTENER && limit == UNSET) {
            await().until(() -> calls.size() > 30);
            assertThat(hasDeadLetter(group)).isFalse();
            // The running consumer follows a change.
            run("group update " + group + " --max-retries 5");
            assertThat(callsUntilDeadLetter(group)).hasSizeGreaterThan(30);
        } else {
            assertThat(callsUntilDeadLetter(group)).hasSize(limit + 1);
        }
        for (int retry = 1; retry < calls.size(); retry++) {
            // Both times are truncated to milliseconds.
            assertThat(calls.get(retry) - calls.get(retry - 1) + 1)
                    .as("delay of retry %d", retry)
                    .isGreaterThanOrEqualTo(DELAY_MILLIS.get(Math.min(retry, DELAY_MILLIS.size()) - 1));
        }
    }

    @Test
    void pauseHoldsEachKindAndOnlySendBacksNeedARetryQueue() {
        for (Kind kind : Kind.values()) {
            // A consumer of the same kind that has started later has finished.
            callsUntilDeadLetter(kind + "-2");
            assertThat(CALLS.get(kind + "-other"))
                    .as("calls of %s in a pause", kind)
                    .isEmpty();
            run("group resume " + kind + "-other");
        }

        for (Kind kind : Kind.values()) {
            boolean sendsBack = kind == Kind.LISTENER || kind == Kind.APACHE_PUSH;
            assertThat(callsUntilDeadLetter(kind + "-other"))
                    .as("calls of %s", kind)
                    .hasSize(sendsBack ? 1 : 3);
        }
    }

    @Test
    void ownLimitOfApachesConsumerOverridesTheGroups() throws Exception {
        create("choosy-APACHE", " --max-retries 1");
        consumers.startApache(
                "choosy-APACHE", TOPIC, recorder("choosy-APACHE"), consumer -> consumer.setMaxReconsumeTimes(3));

        assertThat(callsUntilDeadLetter("choosy-APACHE")).hasSize(4);
        assertThat(run("group describe choosy-APACHE")).containsPattern("Override: \\S+ has its own limit of 3");
    }

    @Test
    void orderlyConsumerOfApacheIsNamedBecauseItCannotFollow() throws Exception {
        create("orderly-APACHE", " --max-retries 1");
        Runnable onCall = recorder("orderly-APACHE");
        consumers.startApache("orderly-APACHE", TOPIC, onCall, consumer -> {
            consumer.setSuspendCurrentQueueTimeMillis(20);
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                onCall.run();
                return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            });
        });

        await().until(() -> CALLS.get("orderly-APACHE").size() > 3);
        assertThat(run("group describe orderly-APACHE")).contains("cannot follow the policy");
        await().untilAsserted(() ->
                assertThat(run("group describe ORDERED_LISTENER-2")).doesNotContain("Override"));
    }

    @Test
    void limitOfMqadminBindsOurListenerButNotApachesConsumer() throws Exception {
        for (Kind kind : List.of(Kind.LISTENER, Kind.APACHE_PUSH)) {
            String group = "old-" + kind;
            create(group, "");
            admin.call(servers.broker(), new CreateGroup(RetryPolicy.withLimit(GroupConfig.of(group), 2, false)));
            consumers.start(kind, group, TOPIC, recorder(group));
        }

        assertThat(callsUntilDeadLetter("old-LISTENER")).hasSize(3);
        assertThat(callsUntilDeadLetter("old-APACHE_PUSH")).hasSize(17);
    }

    /** The SDK itself asks for the policy only every five minutes. It applies the limit of an ordered group. */
    @Test
    void runningGrpcConsumerFollowsAChange() throws Exception {
        create("running", " --max-retries 100000 --ordered");
        consumers.start(Kind.GRPC_FIFO, "running", TOPIC, recorder("running"));
        await().until(() -> CALLS.get("running").size() > 3);

        run("group update running --max-retries 1");

        assertThat(callsUntilDeadLetter("running")).hasSizeGreaterThan(3);
    }
}
