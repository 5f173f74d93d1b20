package io.pharos.broker;

import static io.pharos.broker.AccessRig.ROOT;
import static io.pharos.broker.AccessRig.consumer;
import static io.pharos.broker.AccessRig.half;
import static io.pharos.broker.AccessRig.offsetOf;
import static io.pharos.broker.AccessRig.pop;
import static io.pharos.broker.AccessRig.pull;
import static io.pharos.broker.AccessRig.send;
import static io.pharos.broker.AccessRig.text;
import static io.pharos.protocol.internal.access.AclAction.ALL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.CheckClientConfig;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryAssignment;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.AuthorizeChange;
import io.pharos.protocol.internal.access.ForwardBatch;
import io.pharos.protocol.internal.access.ForwardRequest;
import io.pharos.protocol.internal.access.GetAcl;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.catalog.FetchCatalog;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.catalog.RepeatRemovals;
import io.pharos.protocol.internal.catalog.ResolveConflict;
import io.pharos.protocol.internal.group.DeleteGroups;
import io.pharos.protocol.internal.group.DeleteTopics;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.GetResentLetters;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.group.ReportFailures;
import io.pharos.protocol.internal.group.SkipMessage;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.FindEarlierSends;
import io.pharos.protocol.internal.order.GetLiteBacklog;
import io.pharos.protocol.internal.order.LimitSlots;
import io.pharos.protocol.internal.order.MoveSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.pop.GetBlockedKeys;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.TopicConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends every request that a broker has a descriptor for, as callers who have no right on the topic {@code vault}. A new
 * request joins by itself. If it needs a header field or a body that is not here, the test says so.
 */
class AccessMatrixTest {
    private static final String CONTENT = "classified-content";

    /** They reveal no more than a name server does, or concern only the caller itself. */
    private static final Set<String> OPEN_TO_ANYBODY = Set.of("GET_GRPC_ENDPOINT");

    @TempDir
    private static Path directory;

    private static AccessRig rig;
    private static Broker broker;
    private static final List<Long> OFFSETS = new ArrayList<>();

    private record Raw(RequestSpec<?> spec, ExtFields toExt, ByteBuffer body) implements Request {}

    @BeforeAll
    static void fillTheVault() throws Exception {
        rig = new AccessRig(directory, false);
        broker = rig.start(0, "enablePropertyFilter", "true", "transactionTimeOut", "3600000");
        rig.addTeam(broker, "vault");
        rig.addUser(broker, "nobody");
        // The other team may do everything with what is its own.
        rig.addTeam(broker, "other");
        rig.ok(
                broker,
                ROOT,
                new PutAcl(
                        false,
                        new Acl(
                                "other",
                                List.of(AclEntry.allow("Topic:other", ALL), AclEntry.allow("Group:other", ALL)))));
        OFFSETS.add(offsetOf(rig.ok(broker, "vault", send("vault", CONTENT, "KEYS=key", "UNIQ_KEY=1"))));
        OFFSETS.add(offsetOf(rig.ok(broker, "vault", half("vault", CONTENT, "1"))));
        OFFSETS.add(offsetOf(rig.ok(broker, "vault", send("vault", CONTENT, "DELAY=18"))));
        OFFSETS.add(offsetOf(rig.ok(broker, "vault", send("vault", CONTENT, "TIMER_DELAY_SEC=7200", "KEYS=key"))));
        OFFSETS.add(offsetOf(rig.ok(broker, "vault", send("%RETRY%vault", CONTENT))));
        rig.ok(broker, "vault", new UpdateConsumerOffset("vault", "vault", 0, 0));
        rig.ok(broker, "other", consumer("other", "other"));
    }

    @AfterAll
    static void stop() {
        rig.close();
    }

    static Stream<Named<RequestSpec<?>>> requests() {
        return broker.features().descriptors().stream()
                .map(descriptor -> Named.of(
                        descriptor.spec().code() + " " + descriptor.spec().name(), descriptor.spec()));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void anonymousCallerAndUserWithoutRightsAreDenied(RequestSpec<?> spec) throws Exception {
        Request request = request(spec, "vault", "vault", OFFSETS.get(0));
        for (String user : Arrays.asList(null, "unknown", "nobody")) {
            Command response = rig.ask(broker, user, request);
            assertThat(response.code())
                    .as("%s: %s", user, response.remark())
                    .isEqualTo(OPEN_TO_ANYBODY.contains(spec.name()) ? 0 : ResponseCode.NO_PERMISSION);
        }
    }

    @ParameterizedTest
    @MethodSource("requests")
    void anotherTeamNeitherReadsNorChangesTheTopic(RequestSpec<?> spec) throws Exception {
        List<String> before = state();
        List<Request> attempts = new ArrayList<>();
        for (String topic : List.of(
                "vault", "%RETRY%vault", "%RETRY%vault+vault", "SCHEDULE_TOPIC_XXXX", "RMQ_SYS_TRANS_HALF_TOPIC")) {
            attempts.add(request(spec, "other", topic, OFFSETS.get(0)));
        }
        attempts.add(request(spec, "vault", "other", OFFSETS.get(0)));
        for (long offset : OFFSETS) {
            attempts.add(request(spec, "other", "other", offset));
            attempts.add(without("topic", request(spec, "other", "other", offset)));
        }
        for (Request attempt : attempts) {
            assertThat(text(rig.ask(broker, "other", attempt)))
                    .as("%s", attempt)
                    .doesNotContain(CONTENT, "-secret");
        }
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void propertiesCannotRedirectAMessage() throws Exception {
        List<String> before = state();
        for (String kind : List.of("DELAY=1", "TIMER_DELAY_MS=1", "RETRY_TOPIC=vault", "INNER_MULTI_DISPATCH=vault")) {
            for (String topic : List.of("other", "%RETRY%other")) {
                rig.ask(broker, "other", send(topic, "forged", "REAL_TOPIC=vault", "REAL_QID=0", kind));
            }
        }
        Command sent = rig.ok(
                broker,
                "other",
                send("other", "forged", "REAL_TOPIC=vault", "TRAN_MSG=true", "PGROUP=producers", "UNIQ_KEY=forged"));
        rig.ok(
                broker,
                "other",
                new EndTransaction(
                        null,
                        "producers",
                        SendMessage.Answer.from(sent.ext()).queueOffset(),
                        offsetOf(sent),
                        SysFlag.COMMIT,
                        false,
                        "forged"));
        long end = offsetOf(rig.ok(broker, "other", send("other", "last", "DELAY=1")));
        await().untilAsserted(() -> assertThat(
                        text(rig.ok(broker, ROOT, pull("other", "other", maxOffset("other") - 1, 0))))
                .as("%d", end)
                .contains("last"));
        assertThat(state()).isEqualTo(before);
    }

    private static long maxOffset(String topic) throws Exception {
        return Long.parseLong(
                rig.ok(broker, ROOT, new GetMaxOffset(topic, 0, true)).ext().get("offset"));
    }

    /** All that belongs to the protected team, and whether any of its messages was copied. */
    private static List<String> state() throws Exception {
        List<String> state = new ArrayList<>();
        for (Request query : List.of(
                new GetTopicConfig("vault", null),
                new GetGroupConfig("vault"),
                new GetMaxOffset("vault", 0, true),
                new GetMaxOffset("%RETRY%vault", 0, true),
                new QueryConsumerOffset("vault", "vault", 0, false),
                new QueryConsumerOffset("other", "vault", 0, false),
                new ListTransactions("vault", null, 0),
                new GetAcl("vault"),
                new GetAcl("other"))) {
            state.add(text(rig.ask(broker, ROOT, query)));
        }
        try (Stream<Path> segments = Files.list(rig.group.directory(0).resolve("commitlog"))) {
            for (Path segment : segments.sorted().toList()) {
                int copies =
                        Files.readString(segment, StandardCharsets.ISO_8859_1).split(CONTENT, -1).length - 1;
                state.addAll(Collections.nCopies(copies, CONTENT));
            }
        }
        return state;
    }

    private static Request without(String field, Request request) {
        ExtFields.Builder rest = ExtFields.builder();
        request.toExt().forEach((name, value) -> rest.put(name, name.equals(field) ? null : value));
        return new Raw(request.spec(), rest.build(), request.body());
    }

    /** A valid request of a kind, which names the group, the topic and the commit log offset wherever it can. */
    private static Request request(RequestSpec<?> spec, String group, String topic, long offset) {
        Request typed = typed(group, topic).stream()
                .filter(each -> each.spec().code() == spec.code())
                .findFirst()
                .orElse(null);
        Request request = typed == null
                ? new Raw(
                        spec,
                        fields(group, topic, offset, spec.name().matches("GET_LITE_TOPIC_INFO|RESET_LITE_OFFSET")),
                        spec.name().contains("PULL") ? Command.NO_BODY : ByteBuffer.wrap(new byte[256]))
                : new Raw(spec, typed.toExt(), typed.body());
        assertThatCode(() -> spec.decode(Command.request(
                        spec.code(), 0, request.toExt(), request.body().duplicate())))
                .as("add what %s needs to fields() or typed()", spec.name())
                .doesNotThrowAnyException();
        return request;
    }

    private static ExtFields fields(String group, String topic, long offset, boolean namesLiteTopic) {
        Map<String, String> fields = new HashMap<>();
        Map.of(
                        "topic parentTopic topics b statsKey originTopic", topic,
                        "consumerGroup group groupName compareGroup destGroup srcGroup", group,
                        "offset commitLogOffset", Long.toString(offset),
                        "queueId e f h queueOffset commitOffset index beginTimestamp timestamp tranStateTableOffset flag bornTimestamp g overlapMillis position",
                                "0",
                        "maxMsgNums maxMsgNum topK maxNum level count delayLevel d defaultTopicQueueNums readQueueNums writeQueueNums",
                                "1",
                        "clientID clientId region address name values", "client-other",
                        "producerGroup a", "producers",
                        "username", "vault",
                        "subject", "User:vault")
                .forEach((names, value) -> Stream.of(names.split(" ", -1)).forEach(name -> fields.put(name, value)));
        fields.putAll(Map.of(
                "msgId",
                "7F00000100002A9F%016X".formatted(offset),
                "endTimestamp",
                Long.toString(Long.MAX_VALUE),
                "commitOrRollback",
                Integer.toString(SysFlag.COMMIT),
                "sysFlag",
                Integer.toString(PullMessage.SUBSCRIPTION),
                "subscription",
                "*",
                "key",
                "key",
                "id",
                "1",
                "commit",
                "1",
                "extraInfo",
                "0 1 1000 0 0 b 0 0",
                "invisibleTime",
                "1000"));
        fields.putAll(Map.of("optionType", "OFFSET", "optionValue", "0", "timerName", "a"));
        if (namesLiteTopic) {
            fields.put("liteTopic", "a");
        }
        fields.putAll(Map.of(
                "recallHandle",
                "x",
                "statsName",
                "TOPIC_PUT_NUMS",
                "action",
                "Sub",
                "resource",
                "Topic:vault",
                "readable",
                "false",
                "c",
                "TBW102",
                "defaultTopic",
                "TBW102",
                "bornHost",
                "127.0.0.1:1",
                "storeHost",
                "127.0.0.1:1"));
        ExtFields.Builder all = ExtFields.builder();
        fields.forEach(all::put);
        return all.build();
    }

    /** The requests that name their resources in a body. */
    private static List<Request> typed(String group, String topic) {
        TopicConfig config = new TopicConfig(topic, 2, 2, 6, 0, false, "SINGLE_TAG", Map.of());
        SortedSet<MessageQueue> queues = new TreeSet<>(Set.of(new MessageQueue(topic, "b", 0)));
        Acl acl = new Acl("other", List.of(AclEntry.allow("*", ALL)));
        RelayRequest relay = new RelayRequest(
                1,
                "127.0.0.1:1",
                List.of(),
                Command.request(11, 0, pull(group, topic, 0, 0).toExt(), Command.NO_BODY));
        return List.of(
                consumer(group, topic),
                pop(group, topic, 0),
                new ChangeLiteSubscriptions(List.of(new LiteSubscription(
                        LiteSubscription.Action.PARTIAL_ADD, "client-other", group, topic, List.of("a"), null))),
                new PurgeTopic(topic, PurgeTopic.ALL, false, List.of()),
                new GetBlockedKeys(group, topic, null),
                new GetFailures(group, topic),
                new ReportFailures(
                        group,
                        new ReportFailures.Report(
                                new GetRetryStatus.Member("c", null, null, false), List.of(), List.of(), List.of())),
                new ExchangeSlots(topic, 0, group, null, null),
                new FindEarlierSends(topic, List.of()),
                new GetLiteBacklog(topic, group, "a"),
                LimitSlots.of(topic, LimitSlots.Limits.NONE),
                MoveSlots.of(topic, new SlotMove(Slots.NONE, Slots.NONE, false, List.of())),
                new ReleaseSlots(topic, ReleaseSlots.ALL),
                new SkipMessage(group, topic, 0, SkipMessage.OLDEST, false),
                new DropDeadLetters(group, 0, List.of(0L)),
                new MarkResentLetters(group, 0, List.of(0L)),
                new GetResentLetters(group, 0),
                new GetCatalogStatus(false, true),
                new RepeatRemovals(),
                new ResolveConflict(false, topic, 1, true),
                new FetchCatalog("other", 1, true, 1, null, 0, null),
                new CreateTopic(config, "TBW102", null),
                new CreateTopics(List.of(config)),
                new CreateGroup(GroupConfig.of(group)),
                new CreateGroups(List.of(GroupConfig.of(group))),
                new DeleteTopics(List.of(topic)),
                new DeleteGroups(List.of(group), false),
                new LockQueues(false, group, "client", queues, false),
                new LockQueues(true, group, "client", queues, false),
                new CheckClientConfig("client", group, null, Subscription.toTags(topic, "*", 0)),
                new BatchAck(
                        "b",
                        List.of(new BatchAck.Entry(group, topic, PopReceipt.parse("0 1 1000 0 0 b 0 0"), List.of(0L)))),
                new SetRequestMode(topic, group, false, 0),
                new QueryAssignment(topic, group, "client", "AVG", false),
                new RemoveTimers(List.of(new TimerKey(1, 1))),
                new UpdateBrokerConfig(UTF_8.encode("brokerPermission=4")),
                new PutAcl(false, acl),
                new PutAcl(true, acl),
                new AddUser(new UserDetails(new UserInfo("new", "password", true, true), List.of())),
                new SetQuota(new Quota(QuotaSubject.user("vault"), Map.of(Limit.MESSAGES_IN, 1L))),
                new DeleteQuota(QuotaSubject.user("vault"), Set.of()),
                relay,
                new ForwardRequest(relay),
                new ForwardBatch(List.of(new ForwardBatch.Entry(-1, relay))),
                new AuthorizeChange(null, relay));
    }
}
