package io.pharos.broker;

import static io.pharos.broker.AccessRig.ROOT;
import static io.pharos.broker.AccessRig.entry;
import static io.pharos.broker.AccessRig.offsetOf;
import static io.pharos.broker.AccessRig.pull;
import static io.pharos.broker.AccessRig.send;
import static io.pharos.broker.AccessRig.signed;
import static io.pharos.broker.AccessRig.text;
import static io.pharos.protocol.internal.access.AclAction.ALL;
import static io.pharos.protocol.internal.access.AclAction.PUB;
import static io.pharos.protocol.internal.access.AclAction.SUB;
import static io.pharos.protocol.internal.access.AclAction.UPDATE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.CheckAccess;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.GetAcl;
import io.pharos.protocol.internal.access.ListAcls;
import io.pharos.protocol.internal.access.ListDenials;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The requests that manage users, and the decisions that follow from them, on one broker. */
class UsersTest {
    @TempDir
    private Path directory;

    private AccessRig rig;
    private Broker broker;

    @BeforeEach
    void start() throws Exception {
        rig = new AccessRig(directory, false);
        broker = rig.start(0);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private void restart(String... settings) throws Exception {
        broker.close();
        broker = rig.start(0, settings);
    }

    private void grant(String by, String user, AclEntry... entries) throws Exception {
        rig.ok(broker, by, new PutAcl(false, new Acl(user, List.of(entries))));
    }

    private int codeWith(String user, String secret) throws Exception {
        return rig.group.rig.ask(broker, signed(user, secret, send(user, "m"))).code();
    }

    private static Request raw(RequestSpec<?> spec, String subject, String body) {
        return new Request() {
            @Override
            public RequestSpec<?> spec() {
                return spec;
            }

            @Override
            public ExtFields toExt() {
                return ExtFields.builder()
                        .put("subject", "User:" + subject)
                        .put("username", subject)
                        .build();
            }

            @Override
            public ByteBuffer body() {
                return ByteBuffer.wrap(body.replace('\'', '"').getBytes(UTF_8));
            }
        };
    }

    @Test
    void refusalsHaveTheRemarksOfApacheRocketMq() throws Exception {
        rig.addUser(broker, "app", AclEntry.allow("Topic:shop-*", PUB), entry("Topic:shop-pay", false, null, PUB));
        rig.ok(broker, "app", send("shop-cart", "m"));
        rig.denied(broker, null, send("shop-cart", "m"), "username cannot be null.");
        rig.denied(broker, "ghost", send("shop-cart", "m"), "User:ghost is not found.");
        rig.denied(broker, null, signed("app", "wrong", send("shop-cart", "m")), "check signature failed.");
        rig.denied(
                broker,
                "app",
                send("hr", "m"),
                "User:app has no permission to access Topic:hr from 127.0.0.1, no matched policies.");
        rig.denied(broker, "app", send("shop-pay", "m"), "the decision is deny.");
        rig.ok(broker, ROOT, UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo("app", null, null, false)));
        rig.denied(broker, "app", send("shop-cart", "m"), "User:app is disabled.");
        assertThat(GroupRig.page(broker, "/metrics"))
                .contains("pharos_access_denials_total{cause=\"unauthorized\",served=\"false\"} 2.0")
                .contains("pharos_access_denials_total{cause=\"unauthenticated\",served=\"false\"} 4.0");
    }

    @Test
    void apacheRequestsManageUsersAndNeverShowASecret() throws Exception {
        rig.ok(broker, ROOT, raw(UserRequest.CREATE, "app", "{'password':'app-secret','userType':'normal'}"));
        rig.denied(broker, ROOT, raw(UserRequest.CREATE, "app", "{'password':'x'}"), "existed");
        rig.ok(
                broker,
                ROOT,
                raw(
                        PutAcl.CREATE,
                        "app",
                        "{'policies':[{'entries':[{'resource':'Topic:a','actions':['pub'],'decision':'Allow'}]}]}"));
        grant(ROOT, "app", AclEntry.allow("Topic:a", SUB), AclEntry.allow("Group:g", SUB));
        assertThat(Acl.decode(rig.ok(broker, ROOT, new GetAcl("app")).body()).entries())
                .containsExactly(AclEntry.allow("Topic:a", SUB), AclEntry.allow("Group:g", SUB));
        assertThat(Acl.decodeAll(
                        rig.ok(broker, ROOT, new ListAcls("pp", "Group")).body()))
                .containsExactly(new Acl("app", List.of(AclEntry.allow("Group:g", SUB))));
        assertThat(UserInfo.decodeAll(rig.ok(broker, ROOT, UserRequest.of(UserRequest.Kind.LIST, ""))
                        .body()))
                .containsExactly(new UserInfo("app", null, false, true), new UserInfo(ROOT, null, true, true));
        for (Request query : List.of(
                UserRequest.of(UserRequest.Kind.GET, "app"),
                new ListUsers("", true),
                new GetBrokerConfig(),
                new GetBrokerRuntimeInfo())) {
            assertThat(text(rig.ok(broker, ROOT, query))).doesNotContain("-secret");
        }

        rig.ok(broker, ROOT, new DeleteAcl("app", AclEntry.Policy.CUSTOM, AclResource.parse("Topic:a")));
        assertThat(Acl.decode(rig.ok(broker, ROOT, new GetAcl("app")).body()).entries())
                .hasSize(1);
        rig.ok(broker, ROOT, UserRequest.of(UserRequest.Kind.DELETE, "app"));
        rig.denied(broker, ROOT, new GetAcl("app"), "not found");
        rig.addUser(broker, "app");
        assertThat(rig.ok(broker, ROOT, new GetAcl("app")).body().hasRemaining())
                .isFalse();
    }

    @Test
    void invalidEntriesAreRefusedWithTheRemedyAndChangeNothing() throws Exception {
        rig.addUser(broker, "app");
        String valid = "{'resource':'Topic:ok','actions':['Pub'],'decision':'Allow'}";
        Map<String, String> remedies = Map.of(
                "{'resource':'Topic:a','actions':['Write'],'decision':'Allow'}", "unknown action [Write]; use Pub, Sub",
                "{'resource':'Topic:a','actions':['Pub'],'decision':'Permit'}", "use Allow or Deny",
                "{'resource':'orders','actions':['Pub'],'decision':'Allow'}", "write it as Topic:orders",
                "{'resource':'Topic:a','actions':[],'decision':'Allow'}", "has no action",
                "{'resource':'Topic:a','actions':['Pub'],'sourceIps':'10.0.0.1','decision':'Allow'}", "must be a list",
                "{'resource':'Topic:a','actions':['Pub'],'sourceIps':['example.org'],'decision':'Allow'}",
                        "10.0.0.0/8");
        for (Map.Entry<String, String> bad : remedies.entrySet()) {
            Command response = rig.ask(
                    broker,
                    ROOT,
                    raw(PutAcl.CREATE, "app", "{'policies':[{'entries':[" + valid + "," + bad.getKey() + "]}]}"));
            assertThat(response.code() + " " + response.remark())
                    .startsWith("29 ")
                    .contains(bad.getValue());
        }
        assertThat(rig.ask(broker, ROOT, raw(UserRequest.CREATE, "x", "{'password':hunter2secret}"))
                        .remark())
                .contains("not the JSON")
                .doesNotContain("hunter2");
        List<AclEntry> many = IntStream.range(0, 20_000)
                .mapToObj(i -> AclEntry.allow("Topic:name-" + i, PUB))
                .toList();
        assertThat(rig.ask(broker, ROOT, new PutAcl(false, new Acl("app", many)))
                        .remark())
                .contains("replace names by a prefix");
        rig.denied(broker, "app", send("ok", "m"), "no matched policies");
    }

    @Test
    void lastSuperUserStaysAndALostSecretIsRecoveredByTheConfiguration() throws Exception {
        for (Request change : List.of(
                UserRequest.of(UserRequest.Kind.DELETE, ROOT),
                UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo(ROOT, null, false, null)),
                UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo(ROOT, null, null, false)))) {
            rig.denied(broker, ROOT, change, "last super user; first create another");
        }
        await().untilAsserted(
                        () -> assertThat(GroupRig.page(broker, "/metrics")).contains("pharos_users 1.0"));
        restart("initAuthenticationUser", "");
        rig.ok(broker, ROOT, new RotateSecret(ROOT, "forgotten", 0));

        restart("initAuthenticationUser", "{\"username\":\"rescue\",\"password\":\"rescue-secret\"}");
        rig.ok(broker, "rescue", new RotateSecret(ROOT, "root-secret", 0));
        rig.denied(
                broker, ROOT, UserRequest.of(UserRequest.Kind.DELETE, "rescue"), "initAuthenticationUser would create");
        restart();
        rig.ok(broker, ROOT, UserRequest.of(UserRequest.Kind.DELETE, "rescue"));
        rig.denied(broker, "rescue", new GetBrokerConfig(), "not found");
    }

    @Test
    void managerCannotGainRightsThroughOtherUsers() throws Exception {
        rig.addUser(
                broker,
                "lead",
                AclEntry.allow("Cluster:*", UPDATE),
                AclEntry.allow("Topic:shop-*", PUB, SUB),
                entry("Topic:shop-pay", false, null, SUB));
        rig.addTeam(broker, "hr");
        rig.ok(
                broker,
                "lead",
                UserRequest.of(UserRequest.Kind.CREATE, new UserInfo("cart", "cart-secret", null, null)));
        grant("lead", "cart", AclEntry.allow("Topic:shop-*", PUB), AclEntry.allow("Topic:shop-cart", SUB));

        for (AclEntry wider : List.of(
                AclEntry.allow("Topic:hr", PUB),
                AclEntry.allow("Topic:shop-*", SUB),
                AclEntry.allow("Topic:shop-a", ALL),
                AclEntry.allow("*", PUB))) {
            rig.denied(broker, "lead", new PutAcl(false, new Acl("cart", List.of(wider))), "lacks that right itself");
        }
        rig.denied(
                broker,
                "lead",
                new DeleteAcl("lead", AclEntry.Policy.CUSTOM, AclResource.parse("Topic:shop-pay")),
                "lacks");
        rig.denied(broker, "lead", new RotateSecret("hr", "mine", 0), "lacks that right itself");
        rig.denied(broker, "lead", new RotateSecret(ROOT, "mine", 0), "only a super user");
        rig.denied(
                broker,
                "lead",
                new UpdateBrokerConfig(UTF_8.encode("access\\u0052eportOnly : true")),
                "only a super user");
        assertThat(rig.ask(
                                broker,
                                "lead",
                                UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo("cart", null, true, null)))
                        .code())
                .isEqualTo(ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void previousSecretIsValidUntilTheOverlapEnds() throws Exception {
        rig.addTeam(broker, "app");
        RotateSecret rotation =
                new RotateSecret("app", "next", Duration.ofHours(1).toMillis());
        rig.ok(broker, ROOT, rotation);
        rig.ok(broker, ROOT, rotation);
        restart();
        assertThat(List.of(codeWith("app", "app-secret"), codeWith("app", "next")))
                .containsExactly(0, 0);

        rig.group.setClockAhead(Duration.ofHours(2));
        assertThat(List.of(codeWith("app", "app-secret"), codeWith("app", "next")))
                .containsExactly(16, 0);

        rig.ok(broker, ROOT, rotation);
        assertThat(codeWith("app", "app-secret")).as("after a late repeat").isEqualTo(16);
    }

    @Test
    void keyFileKeepsSecretsOffTheDisk() throws Exception {
        Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef0123456789abcdef\n");
        broker.close();
        rig.group.wipe(0);
        assertThatThrownBy(() -> rig.start(0, "userKeyFile", key.toString())).hasMessageContaining("chmod 600");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        restart("userKeyFile", key.toString());
        rig.addTeam(broker, "app");
        rig.ok(broker, ROOT, new RotateSecret("app", "next-secret", 60_000));
        restart("userKeyFile", key.toString());
        assertThat(codeWith("app", "next-secret")).isZero();
        broker.close();
        try (Stream<Path> files = Files.walk(rig.group.directory(0))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains("-secret"))
                        .as("%s", file)
                        .isFalse();
            }
        }

        assertThatThrownBy(() -> rig.start(0)).hasMessageContaining("encrypted; set userKeyFile");
        Files.writeString(key, "another key, since the first one was lost");
        restart("userKeyFile", key.toString());
        rig.denied(broker, "app", send("app", "m"), "cannot decrypt");
        rig.ok(broker, "servers", new RotateSecret("app", "app-secret", 60_000));
        rig.ok(broker, "app", send("app", "m"));
    }

    @Test
    void plainSecretDoesNotHideAWrongKeyFile() throws Exception {
        rig.addUser(broker, "plain");
        // The configured user must be stored too, because a new one is the way back from a lost key.
        await().untilAsserted(() ->
                assertThat(GroupRig.page(broker, "/metrics")).containsPattern("(?m)^pharos_users(\\{.*})? 2"));
        Path key = Files.writeString(directory.resolve("key"), "A".repeat(44));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        String[] settings = {"userKeyFile", key.toString()};
        restart(settings);
        assertThat(GroupRig.page(broker, "/readyz")).doesNotContain("userKeyFile");
        rig.addUser(broker, "sealed");
        assertThat(GroupRig.page(broker, "/readyz")).doesNotContain("userKeyFile");

        Files.writeString(key, "B".repeat(44));
        restart(settings);
        assertThat(GroupRig.page(broker, "/readyz")).startsWith("503").contains("userKeyFile decrypts no");

        rig.ok(broker, ROOT, new RotateSecret("sealed", "next", 0));
        assertThat(GroupRig.page(broker, "/readyz")).doesNotContain("userKeyFile");
    }

    @Test
    void reportOnlyModeServesEverythingButChangesOfUsers() throws Exception {
        restart("accessReportOnly", "true");
        rig.addUser(broker, "app");
        rig.ok(broker, null, send("orders", "m"));
        rig.ok(broker, "app", send("orders", "m"));
        rig.ok(broker, "app", send("orders", "m"));
        assertThat(ListDenials.decode(rig.ok(broker, ROOT, new ListDenials()).body()))
                .map(denial -> String.join(
                        "|",
                        denial.user(),
                        denial.host(),
                        denial.actions(),
                        denial.resource(),
                        denial.served() + "",
                        denial.count() + ""))
                .containsExactlyInAnyOrder(
                        "|127.0.0.1|Pub|Topic:orders|true|1", "app|127.0.0.1|Pub|Topic:orders|true|2");
        Request promote = UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo("app", null, true, null));
        rig.denied(broker, null, promote, "username cannot be null");
        rig.denied(broker, "app", promote, "no permission");
        rig.denied(broker, null, new ListUsers("", true), "only a super user");
        assertThat(text(rig.ok(broker, "app", new ListUsers("", false))))
                .contains("root")
                .doesNotContain("secretCheck");

        rig.ok(broker, ROOT, new UpdateBrokerConfig(UTF_8.encode("accessReportOnly=false")));
        rig.denied(broker, "app", send("orders", "m"), "no matched policies");
    }

    @Test
    void changesAreAuditedAndDenialsLoggedOnceWithoutSecrets() throws Exception {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Logger audit = (Logger) LoggerFactory.getLogger("audit");
        audit.setLevel(Level.INFO);
        root.addAppender(lines);
        try {
            rig.addUser(broker, "app", AclEntry.allow("Topic:a", PUB));
            rig.ok(broker, ROOT, new RotateSecret("app", "next-secret", 0));
            for (int attempt = 0; attempt < 50; attempt++) {
                rig.denied(broker, "app", send("a", "m"), "check signature failed");
            }
        } finally {
            root.detachAppender(lines);
            audit.setLevel(null);
        }
        assertThat(List.copyOf(lines.list))
                .map(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.startsWith("user created what=[app]") && line.contains("credential=[root]"))
                .anyMatch(line -> line.startsWith("acl entry added") && line.contains("after=[Allow Pub on Topic:a]"))
                .anyMatch(line -> line.startsWith("user secret rotated what=[app]"))
                .noneMatch(line -> line.contains("-secret"))
                .filteredOn(line -> line.startsWith("access denied"))
                .hasSizeBetween(1, 2);
    }

    @Test
    void checkNamesTheDecidingEntry() throws Exception {
        rig.addUser(broker, "app", AclEntry.allow("Topic:*", SUB), entry("Topic:hr*", false, "10.0.0.0/8", ALL));
        Function<CheckAccess, String> check = question -> assertDoesNotThrow(() ->
                CheckAccess.Answer.from(rig.ok(broker, ROOT, question).ext()).toString());
        AclResource topic = AclResource.parse("Topic:hr-pay");
        assertThat(check.apply(new CheckAccess("app", SUB, topic, null))).contains("true", "Allow Sub on Topic:*");
        assertThat(check.apply(new CheckAccess("app", SUB, topic, "10.1.1.1")))
                .contains("false", "Deny All on Topic:hr* from 10.0.0.0/8");
        assertThat(check.apply(new CheckAccess("app", PUB, topic, "::1"))).contains("false", "no entry matches");
    }

    @Test
    void waitingMessagesOfAllTopicsNeedTheRightOnAllTopics() throws Exception {
        rig.addUser(broker, "app", AclEntry.allow("*", SUB), entry("Topic:hr", false, null, SUB));
        rig.ok(broker, ROOT, send("hr", "m", "DELAY=1"));
        rig.denied(broker, "app", pull("g", "SCHEDULE_TOPIC_XXXX", 0, 0), "the decision is deny");
    }

    @Test
    void everyUserMayWriteTracesAndMayRetryItsOwnMessages() throws Exception {
        rig.addTeam(broker, "app");
        assertThat(rig.ask(broker, "app", send("RMQ_SYS_TRACE_TOPIC", "m")).code())
                .isNotEqualTo(ResponseCode.NO_PERMISSION);
        long offset = offsetOf(rig.ok(broker, "app", send("app", "m")));
        rig.ok(broker, "app", new SendBack(offset, "app", 1, null, null, false, 16));
        long retry = offsetOf(rig.ok(broker, "app", send("%RETRY%app", "m")));
        rig.ok(broker, "app", new SendBack(retry, "app", -1, null, null, false, 16));
        rig.ok(broker, "app", new ViewMessageById(null, offset));
        rig.denied(broker, "app", pull("app", "%DLQ%app", 0, 0), "Topic:%DLQ%app");
    }

    @Test
    void retryTopicOfAGroupWithALongerNameIsNotThatOfAPopConsumer() throws Exception {
        rig.addTeam(broker, "app");
        rig.addTeam(broker, "app_billing");
        rig.ok(broker, "app_billing", send("%RETRY%app_billing", "m"));
        rig.denied(broker, "app", pull("app", "%RETRY%app_billing", 0, 0), "Group:app_billing");
    }

    @Test
    void whitelistsExemptOnlyTheirRequests() throws Exception {
        restart("authenticationWhitelist", "310, 3001,26", "authorizationWhitelist", "310,3001,28");
        rig.addUser(broker, "app");
        rig.ok(broker, null, send("orders", "m"));
        rig.ok(broker, "app", new GetBrokerRuntimeInfo());
        rig.denied(broker, null, new GetBrokerRuntimeInfo(), "username");
        rig.denied(broker, null, new GetBrokerConfig(), "username");
        rig.denied(
                broker, null, UserRequest.of(UserRequest.Kind.CREATE, new UserInfo("x", "y", true, true)), "username");
    }

    @Test
    void planesStillApplyAndAcceptUsers() throws Exception {
        Path file = Files.writeString(
                directory.resolve("credentials"),
                "{'credentials':[{'accessKey':'old','secretKey':'old-secret','planes':['client']}]}"
                        .replace('\'', '"'));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        restart("credentialsFile", file.toString(), "clientSigned", "true", "operatorSigned", "true");
        rig.addTeam(broker, "app");
        rig.ok(broker, "app", send("app", "m"));
        rig.ok(broker, "old", send("app", "m"));
        rig.denied(broker, "old", new DeleteTopicInBroker("app"), "may not sign");

        restart("operatorAllow", "10.9.9.9");
        rig.denied(broker, ROOT, UserRequest.of(UserRequest.Kind.DELETE, "app"), "operatorAllow");
    }

    @Test
    void unsafeSettingsFailTheStartupWithTheRemedy() {
        Map<List<String>, String> remedies = Map.of(
                List.of("authenticationEnabled", "false"), "set authenticationEnabled=true too",
                List.of("authenticationProvider", "com.example.Ldap"), "loads no plug-ins",
                List.of("initAuthenticationUser", "root:hunter2"), "it must be {\"username\"",
                List.of("innerClientAuthenticationCredentials", "{\"accessKey\":hunter2}"), "it must be {\"accessKey\"",
                List.of("innerClientAuthenticationCredentials", "", "enableControllerMode", "true"),
                        "only a server's credential may replicate");
        remedies.forEach((settings, remedy) -> assertThatThrownBy(() -> rig.start(1, settings.toArray(String[]::new)))
                .hasMessageContaining(remedy)
                .hasMessageNotContaining("hunter2"));
    }
}
