package io.pharos.broker;

import static io.pharos.broker.AccessRig.ROOT;
import static io.pharos.broker.AccessRig.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class QuotaFailoverTest {
    private static final QuotaSubject SHOP = QuotaSubject.user("shop");
    private static final String LARGE = "x".repeat(1_000);

    @Test
    void relayedSendCountsOnceForItsUserAndTheNextMasterEnforcesTheQuota(@TempDir Path folder) throws Exception {
        Quota quota = new Quota(SHOP, Map.of(Limit.BYTES_IN, 1L, Limit.CONNECTIONS, 1L, Limit.TOPICS, 1L));
        try (AccessRig rig = new AccessRig(folder, true)) {
            Broker master = rig.start(1);
            await().until(() -> rig.info(master).get("pharosRole").equals("master"));
            Broker slave = rig.start(2);
            await().untilAsserted(() -> rig.addUser(master, "shop", AclEntry.allow("Topic:*", AclAction.ALL)));
            rig.ok(master, ROOT, new SetQuota(quota));
            await().untilAsserted(() -> assertThat(Quota.decodeAll(
                            rig.ok(slave, ROOT, new ListQuotas()).body()))
                    .containsExactly(quota));
            assertThat(rig.ask(slave, ROOT, new DeleteQuota(SHOP, Set.of())).code())
                    .isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            assertThat(rig.ask(master, "shop", new DeleteQuota(SHOP, Set.of())).code())
                    .isEqualTo(ResponseCode.NO_PERMISSION);

            // Its debt lasts for minutes. The slave's connection does not take the user's only slot on the master.
            await().untilAsserted(() -> rig.ok(slave, "shop", send("First", LARGE)));
            assertThat(rig.ask(slave, "shop", send("First", "relayed")).remark())
                    .contains("user[shop] has bytesIn=1");
            assertThat(rig.ask(master, "shop", send("First", "direct")).remark())
                    .contains("user[shop] has bytesIn=1");
            await().until(() ->
                    rig.ask(slave, ROOT, new GetTopicConfig("First", null)).code() == 0);
            assertThat(GroupRig.page(master, "/metrics")).containsPattern("pharos_quota_rejected_total.* 2.0");
            assertThat(GroupRig.page(slave, "/metrics")).doesNotContain("pharos_quota_rejected_total{");

            await().until(() -> rig.group
                            .rig
                            .asking(rig.group.controller(), new ElectMaster("b", 2, false))
                            .get()
                            .code()
                    == 0);
            await().untilAsserted(() -> assertThat(
                            rig.ask(slave, "shop", send("Second", "")).remark())
                    .contains("user[shop] has topics=1"));
            await().until(() -> rig.info(slave).get("pharosRole").equals("master"));
            await().untilAsserted(() -> assertThat(
                            rig.ask(slave, "shop", send("First", LARGE)).remark())
                    .contains("bytesIn=1"));
        }
    }
}
