package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.ApacheProducer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a cluster with ACL 2.0 from Apache RocketMQ to Pharos, and manages its users with {@code mqadmin} on both. */
@Tag(Tags.INTEGRATION)
class ApacheAclTest {
    private static final String AUTH = "org.apache.rocketmq.auth.";

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(ApacheAclTest.class);
    private NameServer names;
    private MqAdmin tools;

    @AfterEach
    void stop() {
        lab.close();
    }

    /** One configuration for both kinds of broker. */
    private static BrokerSpec secured(String name, NameServer nameServer) {
        return BrokerSpec.master(name, nameServer.address())
                .with("authenticationEnabled", "true")
                .with("authorizationEnabled", "true")
                .with(
                        "authenticationMetadataProvider",
                        AUTH + "authentication.provider.LocalAuthenticationMetadataProvider")
                .with(
                        "authorizationMetadataProvider",
                        AUTH + "authorization.provider.LocalAuthorizationMetadataProvider")
                .with("initAuthenticationUser", "{\"username\":\"admin\",\"password\":\"admin-secret\"}")
                .with(
                        "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"admin\",\"secretKey\":\"admin-secret\"}");
    }

    /** {@code ThereAndBackTest} and {@code MigratedUsersTest} move users in every run. */
    @Test
    @Tag(Tags.SOAK)
    void usersMoveWithTheirRightsAndTheOldBrokerIsDrained() throws Exception {
        names = lab.nameServer(NameServer.Kind.PHAROS);
        Broker old = lab.broker(secured("old", names).as(Broker.Kind.STOCK));
        Broker fresh = lab.broker(secured("fresh", names).as(Broker.Kind.PHAROS));
        tools = lab.mqAdmin("admin", "admin-secret");
        old.awaitRegistered(names);
        fresh.awaitRegistered(names);
        mqadmin(old, "updateTopic -t orders");
        mqadmin(old, "createUser -u shop -p shop-secret");
        mqadmin(old, "createAcl -s User:shop -r Topic:ord*,Group:shop -a Pub,Sub -i 127.0.0.0/8 -d Allow");
        mqadmin(old, "createAcl -s User:shop -r Topic:orders-audit -a All -d Deny");

        assertThat(pharos("acl import --from-broker " + old.address() + " --broker fresh"))
                .containsPattern("fresh +ok +1 created, 1 unchanged");
        assertThat(mqadmin(fresh, "getAcl -s User:shop").lines())
                .hasSizeGreaterThan(3)
                .containsExactlyInAnyOrderElementsOf(
                        mqadmin(old, "getAcl -s User:shop").lines().toList());
        mqadmin(old, "createUser -u late -p late-secret");
        assertThat(pharos("broker copy-metadata old fresh")).contains("Users created on fresh: late");
        assertThat(pharos("drain old --yes --quiet-period=1s --deadline=3m")).endsWith("old is safe to stop.\n");
        old.child().kill();
        ApacheProducer producer = lab.producer(names.address(), "shop", "shop", "shop-secret");
        assertThat(producer.send("orders", 0, 3).stored()).isEqualTo(3);

        mqadmin(fresh, "deleteUser -u late");
        mqadmin(fresh, "createUser -u new -p new-secret -t Super");
        mqadmin(fresh, "updateUser -u new -s disable");
        assertThat(mqadmin(fresh, "getUser -u new")).contains("new", "Super", "disable");
        assertThat(mqadmin(fresh, "listUser")).contains("shop", "new").doesNotContain("late", "-secret");
        mqadmin(fresh, "updateAcl -s User:shop -r Topic:ord* -a Sub -d Allow");
        assertThat(producer.send("orders", 3, 1).stored()).isZero();
        mqadmin(fresh, "deleteAcl -s User:shop -r Topic:ord*");
        assertThat(mqadmin(fresh, "listAcl")).contains("Group:shop").doesNotContain("Topic:ord*");
    }

    @Test
    void doctorComparesAccountsOfFilesOnlyWhereBrokersListThem() throws Exception {
        names = lab.nameServer(NameServer.Kind.PHAROS);
        String admin = "accounts:\n  - {accessKey: operator, secretKey: admin-secret, admin: true}\n";
        withAccounts("old", Broker.Kind.OLD_STOCK, admin);
        withAccounts("fresh", Broker.Kind.PHAROS, admin);
        assertThat(pharos("doctor", "operator")).doesNotContain("users differ", "code 16");

        withAccounts("other", Broker.Kind.PHAROS, admin + "  - {accessKey: billing, secretKey: billing-secret}\n");
        assertThat(pharos("doctor", "operator"))
                .contains("billing (only on other)", "the same ACL 1.0 files")
                .doesNotContain("copy-metadata");
    }

    private void withAccounts(String name, Broker.Kind kind, String accounts) throws Exception {
        Path conf = Files.createDirectories(directory.resolve(name));
        Path file = Files.writeString(conf.resolve("plain_acl.yml"), accounts);
        BrokerSpec spec = BrokerSpec.master(name, names.address()).as(kind).with("aclEnable", "true");
        Broker broker = lab.broker(kind == Broker.Kind.PHAROS ? spec.with("aclFile", file.toString()) : spec);
        if (kind != Broker.Kind.PHAROS) {
            // Apache RocketMQ reads the file only from its home directory, which the start creates.
            broker.child().kill();
            Files.copy(file, broker.child().directory().resolve("conf/plain_acl.yml"));
            broker.restart();
        }
        broker.awaitRegistered(names);
    }

    @Test
    void apacheProxyChecksTheUsersOfPharos() throws Exception {
        names = lab.nameServer(NameServer.Kind.PHAROS);
        Broker broker = lab.broker(secured("a", names).as(Broker.Kind.PHAROS));
        tools = lab.mqAdmin("admin", "admin-secret");
        broker.awaitRegistered(names);
        mqadmin(broker, "updateTopic -t orders");
        mqadmin(broker, "updateTopic -t other");
        mqadmin(broker, "createUser -u shop -p shop-secret");
        mqadmin(broker, "createAcl -s User:shop -r Topic:orders -a Pub -d Allow");
        PopPeers peers = new PopPeers(lab);
        String proxy = peers.proxy(names.address(), """
                "authenticationEnabled": true, "authorizationEnabled": true, "enableAclRpcHookForClusterMode": true,
                "authenticationMetadataProvider": "org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider",
                "authorizationMetadataProvider": "org.apache.rocketmq.proxy.auth.ProxyAuthorizationMetadataProvider",
                "innerClientAuthenticationCredentials": "{\\"accessKey\\":\\"admin\\",\\"secretKey\\":\\"admin-secret\\"}",
                """);

        GrpcClient shop = peers.java(proxy, PopPeers.LONG_TIMEOUT, "-Daccess.key=shop", "-Dsecret.key=shop-secret");

        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> shop.send("orders", "m", "t"));
        assertThatThrownBy(() -> shop.send("other", "m", "t")).hasMessageContaining("no permission");
    }

    private String mqadmin(Broker broker, String line) {
        MqAdmin.Outcome outcome = tools.run(names.address(), (line + " -b " + broker.address()).split(" ", -1));
        assertThat(outcome.err()).as(line).doesNotContain("Exception");
        return outcome.out().replaceAll(" +", " ");
    }

    private String pharos(String line) throws Exception {
        return pharos(line, "admin");
    }

    private String pharos(String line, String user) throws Exception {
        Path admin = Files.writeString(
                directory.resolve("admin.json"),
                "{\"credentials\": [{\"accessKey\": \"" + user + "\", \"secretKey\": \"admin-secret\"}]}");
        Files.setPosixFilePermissions(admin, PosixFilePermissions.fromString("rw-------"));
        ChildJvm command =
                lab.pharos((line + " -n " + names.address() + " --timeout=30s --credentials " + admin).split(" ", -1));
        await().atMost(Duration.ofMinutes(4)).until(() -> !command.isAlive());
        return Files.readString(command.directory().resolve("output.log"));
    }
}
