package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.KvTable;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testcluster.Settings;
import io.pharos.testcluster.Users;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Brokers with authentication and authorization, and requests signed by their users. A user's secret is NAME-secret. */
final class AccessRig implements AutoCloseable {
    static final String ROOT = "root";

    final GroupRig group;

    AccessRig(Path directory, boolean controlled) throws Exception {
        group = new GroupRig(directory, controlled);
    }

    /** Only the brokers that this method starts are secured. Settings are keys and values in turn. */
    Broker start(int number, String... settings) throws Exception {
        List<String> all = new ArrayList<>(Users.ACCESS_CONTROL);
        all.add(Users.SERVER_CREDENTIAL);
        all.addAll(List.of(Settings.ofPairs(settings)));
        return group.node(number).launch(all.toArray(String[]::new));
    }

    static Request signed(String user, Request request) {
        return signed(user, user + "-secret", request);
    }

    static Request signed(String user, String secret, Request request) {
        return user == null ? request : new SignedRequest(request, new Credential(user, secret));
    }

    /** A null user is anonymous. */
    Command ask(Broker broker, String user, Request request) throws Exception {
        return group.rig.ask(broker, signed(user, request));
    }

    Command ok(Broker broker, String user, Request request) throws Exception {
        Command response = ask(broker, user, request);
        assertThat(response.code())
                .as("%s: %s", request.spec().name(), response.remark())
                .isZero();
        return response;
    }

    void denied(Broker broker, String user, Request request, String remark) throws Exception {
        Command response = ask(broker, user, request);
        assertThat(response.code() + " " + response.remark()).startsWith("16 ").contains(remark);
    }

    void addUser(Broker broker, String name, AclEntry... entries) throws Exception {
        ok(
                broker,
                ROOT,
                new AddUser(new UserDetails(new UserInfo(name, name + "-secret", false, true), List.of(entries))));
    }

    /** A user that may produce to and consume from the topic NAME, in the group NAME. */
    void addTeam(Broker broker, String name) throws Exception {
        addUser(
                broker,
                name,
                AclEntry.allow("Topic:" + name, AclAction.PUB, AclAction.SUB),
                AclEntry.allow("Group:" + name, AclAction.SUB));
        ok(
                broker,
                ROOT,
                new CreateTopic(new TopicConfig(name, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
        ok(broker, ROOT, new CreateGroup(GroupConfig.of(name)));
    }

    Map<String, String> info(Broker broker) throws Exception {
        return KvTable.decode(ok(broker, "servers", new GetBrokerRuntimeInfo()).body())
                .table();
    }

    static AclEntry entry(String resource, boolean allow, String sourceIp, AclAction... actions) {
        return new AclEntry(
                AclEntry.Policy.CUSTOM,
                AclResource.parse(resource),
                Set.of(actions),
                sourceIp == null ? List.of() : List.of(sourceIp),
                allow);
    }

    static SendMessage send(String topic, String body, String... properties) {
        String text = Stream.of(properties)
                .map(pair -> pair.replace('=', '\1') + "\2")
                .collect(Collectors.joining());
        int sysFlag = text.contains("TRAN_MSG") ? SysFlag.PREPARED : 0;
        return new SendMessage(
                SendMessage.Form.SHORT,
                "producers",
                topic,
                "TBW102",
                1,
                0,
                sysFlag,
                1,
                0,
                text,
                0,
                false,
                null,
                false,
                ByteBuffer.wrap(body.getBytes(UTF_8)));
    }

    static SendMessage half(String topic, String body, String id) {
        return send(topic, body, "TRAN_MSG=true", "PGROUP=producers", "UNIQ_KEY=" + id);
    }

    static long offsetOf(Command sent) {
        return MessageId.parse(SendMessage.Answer.from(sent.ext()).msgId()).physicalOffset();
    }

    static PullMessage pull(String group, String topic, long offset, long holdMillis) {
        int flags = PullMessage.SUBSCRIPTION | (holdMillis > 0 ? PullMessage.SUSPEND : 0);
        return new PullMessage(false, group, topic, 0, offset, 32, flags, 0, holdMillis, "*", 0, "TAG", null);
    }

    static PopMessage pop(String group, String topic, long waitMillis) {
        return new PopMessage(
                group, topic, -1, 32, 600_000, waitMillis, Clock.system().wallMillis(), true, null, null, false, null);
    }

    static HeartBeat consumer(String group, String topic) {
        Membership member = new Membership(
                group,
                "CONSUME_PASSIVELY",
                "CLUSTERING",
                "CONSUME_FROM_FIRST_OFFSET",
                false,
                new TreeMap<>(Map.of(topic, Subscription.toTags(topic, "*", 1))));
        return HeartBeat.of(
                new HeartBeatBody("client-" + group, new TreeSet<>(), new TreeMap<>(Map.of(group, member)), 0, false));
    }

    static String text(Command response) {
        return response.remark() + " " + response.ext() + " "
                + StandardCharsets.ISO_8859_1.decode(response.body().duplicate());
    }

    @Override
    public void close() {
        group.close();
    }
}
