package io.pharos.broker;

import static io.pharos.broker.AccessRig.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new store in a cluster whose first user has another secret by now than the configuration files. */
@Tag(Tags.INTEGRATION)
class FirstUsersTest {
    private static final String REVOKED = "root-secret";
    private static final String CURRENT = "current";
    private static final String SERVERS = "innerClientAuthenticationCredentials";

    @TempDir
    private Path directory;

    private AccessRig rig;
    private Broker first;

    @BeforeEach
    void rotate() throws Exception {
        rig = new AccessRig(directory, false);
        first = rig.group.registered(rig.start(0, "brokerName", "a"));
        rig.ok(first, ROOT, new RotateSecret(ROOT, CURRENT, 0));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private String signIn(Broker broker, String user, String secret) throws Exception {
        Command response = rig.group.rig.ask(broker, AccessRig.signed(user, secret, new ListUsers("", false)));
        return response.code() + " " + response.remark();
    }

    private void assertOnlyTheCurrentSecretWorks(Broker broker) throws Exception {
        assertThat(signIn(broker, ROOT, CURRENT)).startsWith("0 ");
        assertThat(signIn(broker, ROOT, REVOKED)).startsWith("16 ");
    }

    private static String firstUser(String name, String secret) {
        return "{\"username\":\"" + name + "\",\"password\":\"" + secret + "\"}";
    }

    @Test
    void newStoreStartsWithTheClustersSecretAndKeepsIt() throws Exception {
        try (Broker second = rig.start(1)) {
            assertOnlyTheCurrentSecretWorks(second);
            rig.ok(second, "servers", new AddUser(new UserDetails(new UserInfo("shop", "s", false, true), List.of())));
        }
        first.close();
        assertOnlyTheCurrentSecretWorks(rig.start(1));
    }

    @Test
    void firstUserThatTheClusterLacksDoesNotSign() throws Exception {
        Broker second = rig.start(1, "initAuthenticationUser", firstUser("deleted", "old"));
        assertThat(signIn(second, "deleted", "old")).startsWith("16 ");
        assertOnlyTheCurrentSecretWorks(second);
    }

    @Test
    void newStoreWaitsForAGroupThatIsDownAlsoAfterARestart() throws Exception {
        first.close();
        try (Broker second = rig.start(1)) {
            rig.ok(second, "servers", AccessRig.send("T", "the log is no longer empty"));
        }
        assertThat(rig.group.directory(1).resolve("users-pending")).isEmptyFile();
        Broker second = rig.start(1);
        assertThat(signIn(second, ROOT, REVOKED)).startsWith("14 ").contains("broker group a");

        rig.start(0, "brokerName", "a");
        await().untilAsserted(() -> assertOnlyTheCurrentSecretWorks(second));
    }

    @Test
    void withoutTheServersCredentialTheFileNeedsTheCurrentSecret() throws Exception {
        try (Broker second = rig.start(1, SERVERS, "")) {
            assertThat(signIn(second, ROOT, REVOKED))
                    .startsWith("14 ")
                    .contains("a current secret in initAuthenticationUser");
        }
        assertOnlyTheCurrentSecretWorks(rig.start(1, SERVERS, "", "initAuthenticationUser", firstUser(ROOT, CURRENT)));
    }

    @Test
    void newClusterThatStartsBeforeItsNameServerUsesItsFiles() throws Exception {
        rig.group.nameServer().stop();
        Broker one = rig.start(1, "brokerClusterName", "other");
        Broker two = rig.start(2, "brokerClusterName", "other", "brokerName", "c", SERVERS, "");
        // A script may start the name server only after the boot message.
        one.core().whenUsable().join();
        assertThat(signIn(one, ROOT, REVOKED)).startsWith("14 ");
        rig.group.nameServer().start();
        one.core().whenUsable().join();
        assertThat(signIn(one, ROOT, REVOKED)).as("at the boot message").startsWith("0 ");
        for (Broker broker : List.of(one, two)) {
            await().untilAsserted(
                            () -> assertThat(signIn(broker, ROOT, REVOKED)).startsWith("0 "));
        }
    }
}
