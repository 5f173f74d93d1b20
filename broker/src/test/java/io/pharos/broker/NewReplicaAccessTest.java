package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that replaces a lost one serves clients before it has copied the users. */
class NewReplicaAccessTest {
    @Test
    void emptyReplicaAsksUsersToTryAgainUntilItHasCopiedThem(@TempDir Path directory) throws Exception {
        try (AccessRig rig = new AccessRig(directory, false)) {
            Broker master = rig.start(1);
            rig.addTeam(master, "shop");
            master.close();
            Broker replica = rig.start(2, "brokerRole", "SLAVE", "brokerId", "2");

            Command early = rig.ask(replica, "shop", AccessRig.consumer("shop", "shop"));

            assertThat(early.code()).as(early.remark()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            rig.denied(replica, null, AccessRig.consumer("shop", "shop"), "username cannot be null");
            rig.start(1);
            await().untilAsserted(() -> rig.ok(replica, "shop", AccessRig.consumer("shop", "shop")));
            await().untilAsserted(
                            () -> rig.denied(replica, "nobody", AccessRig.consumer("shop", "shop"), "is not found"));
        }
    }
}
