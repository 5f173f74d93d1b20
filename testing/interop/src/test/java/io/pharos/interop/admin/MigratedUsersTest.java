package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A migration from a master whose users have changed since its files created them. */
@Tag(Tags.INTEGRATION)
class MigratedUsersTest {
    @TempDir
    private Path directory;

    private String as(String user, String secret) throws IOException {
        Path file = Files.writeString(
                directory.resolve(secret + ".json"),
                "{\"credentials\": [{\"accessKey\": \"" + user + "\", \"secretKey\": \"" + secret + "\"}]}");
        return " --credentials " + Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void usersAreThoseOfTheMasterAndNotThoseOfTheFiles() throws IOException {
        migrateUsers(true);
    }

    @Test
    @Tag(Tags.SOAK)
    void usersOfAMasterThatOnlyAuthenticatesMoveToo() throws IOException {
        migrateUsers(false);
    }

    private void migrateUsers(boolean authorizes) throws IOException {
        Path accounts = Files.writeString(directory.resolve("plain_acl.yml"), """
                accounts:
                  - {accessKey: disabled, secretKey: first-secret, topicPerms: [orders=PUB]}
                  - {accessKey: deleted, secretKey: first-secret, admin: true}
                """);
        try (MigratingGroup group = new MigratingGroup(
                MigratedUsersTest.class,
                NameServer.Kind.PHAROS,
                Broker.Kind.STOCK,
                "authenticationEnabled",
                "true",
                "authenticationMetadataProvider",
                "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider",
                "authorizationEnabled",
                Boolean.toString(authorizes),
                "authorizationMetadataProvider",
                authorizes ? "org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider" : "",
                "initAuthenticationUser",
                "{\"username\":\"admin\",\"password\":\"first-secret\"}",
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}")) {
            MqAdmin tools = group.lab.mqAdmin("servers", "servers-secret");
            List<String> lines = new ArrayList<>(List.of(
                    "updateUser -u admin -p next-secret",
                    "createUser -u disabled -p first-secret",
                    "updateUser -u disabled -s disable"));
            if (authorizes) {
                lines.add("createAcl -s User:disabled -r Topic:other,Topic:no.name -a Sub -d Allow");
            }
            for (String line : lines) {
                tools.mustSucceed(group.nameServer.address(), (line + " -b " + group.apache.address()).split(" ", -1));
            }
            Broker pharos = group.lab
                    .broker(group.slave(Broker.Kind.PHAROS, 1)
                            .with("migrateAuthFromV1Enabled", "true")
                            .with("aclFile", accounts.toString()))
                    .awaitRegistered(group.nameServer);
            String migrate = "pharos migrate broker-a --yes" + as("servers", "servers-secret");

            assertThat(group.run(migrate).failed())
                    .contains("only on the Pharos broker: deleted (migrateAuthFromV1Enabled);");
            assertThat(group.run(migrate + " --force").succeeded()).contains("Copied users with their rights: 2.");
            assertThat(group.run("pharos user list" + as("admin", "next-secret"))
                            .succeeded())
                    .as("a stored copy would keep the servers' secret valid after its replacement")
                    .containsPattern("servers +super .*credentials");

            assertThat(group.run("pharos user list" + as("admin", "first-secret"))
                            .failed())
                    .contains("check signature failed");
            assertThat(group.run("pharos user list" + as("admin", "next-secret"))
                            .succeeded())
                    .containsPattern("disabled +normal +no +" + (authorizes ? 1 : 0) + " ");

            if (authorizes) {
                Path revoked = directory.resolve("revoked.json");
                group.run("pharos user create revoked --super --save " + revoked + as("admin", "next-secret"))
                        .succeeded();
                goBack(group, pharos);
                assertThat(tools.run(
                                        group.nameServer.address(),
                                        "getAcl",
                                        "-s",
                                        "User:disabled",
                                        "-b",
                                        group.apache.address())
                                .out())
                        .contains("Topic:other");

                group.lab.broker(group.slave(Broker.Kind.PHAROS, 2)).awaitRegistered(group.nameServer);
                group.run(migrate + " --force").succeeded();
                assertThat(group.run("pharos user list --credentials " + revoked)
                                .failed())
                        .as("the log still has the records of the first migration's users")
                        .contains("revoked");
            }
        }
    }

    /** Replaces the store of Apache RocketMQ as the guide says. */
    private void goBack(MigratingGroup group, Broker pharos) throws IOException {
        group.apache.child().terminate();
        pharos.child().terminate();
        Path store = group.apache.child().directory().resolve("store");
        Path old = Files.move(store, store.resolveSibling("old-store"));
        Files.move(pharos.child().directory().resolve("store"), store);
        for (String kept : List.of("config/users", "config/acls")) {
            assertThat(Path.of("../../docs/start/migrate.md")).content().contains("`" + kept + "`");
            Files.move(old.resolve(kept), store.resolve(kept));
        }
        group.apache.restart();
        group.apache.awaiting("the master").until(() -> group.apache.address().equals(group.master()));
    }
}
