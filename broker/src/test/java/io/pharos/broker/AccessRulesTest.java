package io.pharos.broker;

import static io.pharos.broker.AccessRig.ROOT;
import static io.pharos.broker.AccessRig.consumer;
import static io.pharos.broker.AccessRig.entry;
import static io.pharos.broker.AccessRig.half;
import static io.pharos.broker.AccessRig.offsetOf;
import static io.pharos.broker.AccessRig.pull;
import static io.pharos.broker.AccessRig.send;
import static io.pharos.broker.AccessRig.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leftover settings, reused names, and requests that several actions allow. */
class AccessRulesTest {
    private static final String PLAIN = """
            accounts:
              - accessKey: sample-admin
                secretKey: sample-admin-secret
                admin: true
              - accessKey: consumer
                secretKey: consumer-secret
                defaultTopicPerm: SUB
                defaultGroupPerm: SUB
              - accessKey: shop-app
                secretKey: shop-app-secret
                defaultTopicPerm: DENY
                topicPerms:
                  - dev%orders=PUB|SUB
            """;

    @TempDir
    private Path directory;

    private AccessRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new AccessRig(directory, false);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private String plainFile() throws IOException {
        return Files.writeString(directory.resolve("plain_acl.yml"), PLAIN).toString();
    }

    private static Request create(String name, String secret) {
        return UserRequest.of(UserRequest.Kind.CREATE, new UserInfo(name, secret, true, true));
    }

    @Test
    void userThatACredentialHidesCannotBeChanged() throws Exception {
        Broker broker = rig.start(
                0, "innerClientAuthenticationCredentials", "{\"accessKey\":\"root\",\"secretKey\":\"root-secret\"}");
        rig.ok(broker, ROOT, create("second", "second-secret"));

        for (Request change : List.of(
                UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo(ROOT, "next", null, null)),
                UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo(ROOT, null, null, false)),
                new RotateSecret(ROOT, "next", 0),
                UserRequest.of(UserRequest.Kind.DELETE, ROOT))) {
            rig.denied(broker, "second", change, "also a credential in innerClientAuthenticationCredentials");
        }
    }

    @Test
    void userWithTheNameOfAnAccountNeedsItsSecret() throws Exception {
        Broker broker = rig.group.start(0, "aclEnable", "true", "aclFile", plainFile());

        rig.denied(broker, "sample-admin", create("consumer", "another"), "also an account in an ACL 1.0 file");
        rig.ok(broker, "sample-admin", create("consumer", "consumer-secret"));
    }

    @Test
    void aclEnableIsALeftoverBesideAuthenticationEnabled() throws Exception {
        rig.start(0, "aclEnable", "true", "rocketmqHome", directory.toString()).close();

        Broker broker = rig.start(0, "aclEnable", "true", "aclFile", plainFile());

        rig.denied(broker, "sample-admin", create("intruder", "secret"), "is not found");
    }

    @Test
    void offsetsOfADeletedTopicLeadToNoMessage() throws Exception {
        Broker broker = rig.start(0);
        rig.ok(broker, ROOT, send("next", "first"));
        List<Long> offsets = new ArrayList<>();
        for (String property : List.of("KEYS=k", "DELAY=18", "TIMER_DELAY_SEC=7200")) {
            offsets.add(offsetOf(rig.ok(broker, ROOT, send("next", "classified", property))));
        }
        rig.ok(broker, ROOT, new DeleteTopicInBroker("next"));
        rig.addTeam(broker, "next");
        long own = offsetOf(rig.ok(broker, "next", send("next", "own")));

        for (String user : List.of("next", ROOT)) {
            for (long offset : offsets) {
                assertThat(rig.ask(broker, user, new ViewMessageById("next", offset))
                                .code())
                        .isEqualTo(ResponseCode.SYSTEM_ERROR);
                assertThat(rig.ask(broker, user, sendBack("next", offset)).remark())
                        .isEqualTo("no retry: the message's topic was deleted");
            }
            rig.ok(broker, user, new ViewMessageById("next", own));
            rig.ok(broker, user, sendBack("next", own));
        }
    }

    private static SendBack sendBack(String group, long offset) {
        return new SendBack(offset, group, -1, null, null, false, null);
    }

    @Test
    void newGroupOfADeletedNameGetsNoRetries() throws Exception {
        Broker broker = rig.start(0);
        rig.addTeam(broker, "app");
        rig.ok(broker, "app", send("%RETRY%app", "classified"));

        rig.ok(broker, ROOT, new DeleteGroup("app", false));
        rig.ok(broker, "app", consumer("app", "app"));

        assertThat(text(rig.ask(broker, "app", pull("app", "%RETRY%app", 0, 0))))
                .doesNotContain("classified");
    }

    @Test
    void newUserOfADeletedNameGetsNoQuota() throws Exception {
        Broker broker = rig.start(0);
        rig.addUser(broker, "app", AclEntry.allow("*", AclAction.ALL));
        rig.ok(broker, ROOT, new SetQuota(new Quota(QuotaSubject.DEFAULT_USER, Map.of(Limit.TOPICS, 1L))));
        rig.ok(broker, ROOT, new SetQuota(new Quota(QuotaSubject.user("app"), Map.of(Limit.MESSAGES_IN, 999L))));
        rig.ok(broker, "app", send("first", "m"));
        rig.denied(broker, "app", send("second", "m"), "quota exceeded");

        rig.ok(broker, ROOT, UserRequest.of(UserRequest.Kind.DELETE, "app"));
        rig.addUser(broker, "app", AclEntry.allow("*", AclAction.ALL));

        assertThat(Quota.decodeAll(rig.ok(broker, ROOT, new ListQuotas()).body()))
                .extracting(Quota::subject)
                .containsExactly(QuotaSubject.DEFAULT_USER);
        rig.ok(broker, "app", send("second", "m"));
    }

    @Test
    void consumerOfAclOneCannotResolveATransaction() throws Exception {
        Broker broker = rig.group.start(0, "aclEnable", "true", "aclFile", plainFile());
        rig.ok(broker, "sample-admin", half("orders", "m", "id"));

        rig.denied(broker, "consumer", new ResolveTransaction("id", true), "Cluster:");
        rig.ok(broker, "sample-admin", new ResolveTransaction("id", true));
    }

    @Test
    void accountCommitsInItsNamespaceAndReplies() throws Exception {
        Broker broker = rig.group.start(0, "aclEnable", "true", "aclFile", plainFile());
        long offset = offsetOf(
                rig.ok(broker, "shop-app", send("dev%orders", "m", "TRAN_MSG=true", "PGROUP=dev%shop", "UNIQ_KEY=id")));
        Request commit = new EndTransaction("orders", "dev%shop", 0, offset, SysFlag.COMMIT, false, "id");

        rig.denied(broker, "consumer", commit, "Topic:dev%orders");
        rig.ok(broker, "shop-app", commit);
        for (String topic : List.of("DefaultCluster_REPLY_TOPIC", "dev%DefaultCluster_REPLY_TOPIC")) {
            SendMessage reply = send(topic, "m");
            assertThat(text(rig.ask(broker, "shop-app", reply.as(SendMessage.Form.REPLY_SHORT, "", reply.body()))))
                    .doesNotContain("has no permission");
        }
    }

    @Test
    void denyOfOneActionLeavesTheOthers() throws Exception {
        Broker broker = rig.start(0);
        rig.ok(broker, ROOT, send("billing-audit", "m"));
        AclEntry wide = AclEntry.allow("Topic:billing-*", AclAction.PUB, AclAction.SUB);
        rig.addUser(broker, "reader", wide, entry("Topic:billing-audit", false, null, AclAction.PUB));
        rig.addUser(broker, "writer", wide, entry("Topic:billing-audit", false, null, AclAction.SUB));
        rig.addUser(broker, "neither", wide, entry("Topic:billing-audit", false, null, AclAction.ALL));
        Request query = new GetMaxOffset("billing-audit", 0, true);

        rig.ok(broker, "reader", query);
        rig.ok(broker, "writer", query);
        rig.denied(broker, "neither", query, "the decision is deny");
        rig.denied(broker, "reader", send("billing-audit", "m"), "the decision is deny");
    }

    @Test
    void entriesThatWouldHaveNoEffectAreRefused() throws Exception {
        Broker broker = rig.start(0);
        rig.addUser(broker, "app");
        List<List<AclEntry>> refused = new ArrayList<>();
        for (String resource :
                List.of("Topic: orders", "Group:a b", "Topic:a;b", "Cluster: a", "Topic:%RETRY%g", "Namespace:dev")) {
            refused.add(List.of(entry(resource, false, null, AclAction.ALL)));
        }
        refused.add(List.of(entry("Topic:a", false, null, AclAction.PUB), AclEntry.allow("Topic:a", AclAction.SUB)));

        for (List<AclEntry> entries : refused) {
            assertThat(rig.ask(broker, ROOT, new PutAcl(false, new Acl("app", entries)))
                            .code())
                    .as("%s", entries)
                    .isEqualTo(ResponseCode.INVALID_PARAMETER);
        }
    }

    @Test
    void onlyAServerGetsAUsersSecret() throws Exception {
        Broker broker = rig.start(0);
        rig.addUser(broker, "app", AclEntry.allow("*", AclAction.ALL));
        Request get = UserRequest.of(UserRequest.Kind.GET, "app");

        assertThat(UserInfo.decode(rig.ok(broker, "servers", get).body()).password())
                .isEqualTo("app-secret");
        assertThat(text(rig.ok(broker, ROOT, get)) + text(rig.ok(broker, "app", get)))
                .doesNotContain("-secret");
    }
}
