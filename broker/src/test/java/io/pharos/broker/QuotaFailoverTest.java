package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuotaFailoverTest {
    private static final Quota QUOTA = new Quota(QuotaSubject.topic("T"), Map.of(Limit.BYTES_IN, 1L));

    private static List<Quota> quotas(GroupRig group, Broker broker) throws Exception {
        return Quota.decodeAll(group.rig.ask(broker, new ListQuotas()).body());
    }

    @Test
    void relayedSendCountsOnceAndTheNextMasterEnforcesTheQuota(@TempDir Path folder) throws Exception {
        try (GroupRig group = new GroupRig(folder, true)) {
            Broker master = group.start(1);
            await().until(() -> group.info(master).get("pharosRole").equals("master"));
            Broker slave = group.start(2);
            await().until(() -> group.rig.ask(master, new SetQuota(QUOTA)).code() == 0);
            await().until(() -> quotas(group, slave).equals(List.of(QUOTA))
                    && group.problem(master).isEmpty());
            assertThat(group.rig
                            .ask(slave, new DeleteQuota(QUOTA.subject(), Set.of()))
                            .code())
                    .isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);

            // Its debt lasts for minutes.
            group.sendUntilStored(slave, "x".repeat(1_000));
            assertThat(group.send(slave, "relayed").remark()).contains("topic[T] has bytesIn=1");
            assertThat(group.send(master, "direct").code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
            assertThat(GroupRig.page(master, "/metrics")).containsPattern("pharos_quota_rejected_total.* 2.0");
            assertThat(GroupRig.page(slave, "/metrics")).doesNotContain("pharos_quota_rejected_total{");

            assertThat(group.rig
                            .asking(group.controller(), new ElectMaster("b", 2, false))
                            .get()
                            .code())
                    .isZero();
            await().until(() -> group.info(slave).get("pharosRole").equals("master"));
            group.sendUntilStored(slave, "y".repeat(1_000));
            await().until(() -> group.send(slave, "z".repeat(1_000)).code() == ResponseCode.SYSTEM_BUSY);
        }
    }
}
