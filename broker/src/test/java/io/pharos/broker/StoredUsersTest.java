package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.GetAcl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a store with users. Never regenerate it. One user has a plain secret, one was deleted, and one has encrypted secrets, of
 * which the previous one is valid for an hour.
 */
class StoredUsersTest {
    @Test
    void usersKeepTheirSecretsAndEntries(@TempDir Path directory) throws Exception {
        StoredFormatsTest.unzip("/formats/users-stopped.zip", directory);
        Path key = Files.setPosixFilePermissions(
                directory.resolve("users.key"), PosixFilePermissions.fromString("rw-------"));
        long written = Long.parseLong(Files.readString(directory.resolve("written-millis")));
        try (AccessRig rig = new AccessRig(directory, false)) {
            rig.group.setClockAhead(Duration.ofMillis(written - Clock.system().wallMillis()));
            Broker broker = rig.start(0, "userKeyFile", key.toString(), "initAuthenticationUser", "");

            assertThat(rig.info(broker)).containsEntry("pharosGroupFeatureLevel", "2");
            Request send = AccessRig.send("plain", "m");
            rig.ok(broker, "plain", send);
            rig.ok(broker, "sealed", send);
            rig.ok(broker, null, AccessRig.signed("sealed", "next", send));
            rig.denied(broker, "deleted", send, "not found");
            assertThat(Acl.decode(rig.ok(broker, AccessRig.ROOT, new GetAcl("sealed"))
                                    .body())
                            .entries())
                    .map(AclEntry::toString)
                    .containsExactly("Allow Pub on Topic:pl*", "Deny All on * from 10.0.0.0/8 by default");
        }
    }
}
