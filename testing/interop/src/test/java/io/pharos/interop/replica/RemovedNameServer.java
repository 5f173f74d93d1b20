package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.GetKvConfig;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.PutKvConfig;

/**
 * A name server that was marked as removed refuses route queries while the master fails. Then it is killed, and serves
 * again with the mark still stored.
 */
record RemovedNameServer() implements Fault {
    private static final PutKvConfig MARK = new PutKvConfig(PutKvConfig.REMOVED_NAMESPACE, "since", "1");

    @Override
    public void run(Scene scene) {
        AdminClient admin = scene.cluster().inspector.client;
        Server removed = scene.victim().nameServer();
        Inspector.nowOrEventually("the mark").untilAsserted(() -> admin.call(removed.address, MARK));
        awaitRouteQueries(admin, removed, ResponseCode.SERVICE_NOT_AVAILABLE);

        Server master = scene.master().broker();
        master.process().kill();
        scene.traffic().awaitService();
        master.restart();
        removed.process().kill();
        removed.restart();

        awaitRouteQueries(admin, removed, ResponseCode.SUCCESS);
        Inspector.nowOrEventually("the stored mark")
                .untilAsserted(() -> assertThat(GetKvConfig.Answer.from(
                                        admin.call(removed.address, new GetKvConfig(MARK.namespace(), MARK.key()))
                                                .ext())
                                .value())
                        .isEqualTo(MARK.value()));
        Inspector.nowOrEventually("the deletion of the mark")
                .untilAsserted(() -> admin.call(removed.address, new DeleteKvConfig(MARK.namespace(), MARK.key())));
    }

    private static void awaitRouteQueries(AdminClient admin, Server nameServer, int code) {
        GetRouteInfo query = new GetRouteInfo(Inspector.TOPIC, true, false, null);
        Inspector.nowOrEventually("code " + code + " for route queries")
                .until(() -> admin.call(nameServer.address, query, code).code() == code);
    }

    @Override
    public String toString() {
        return "REMOVED_NAME_SERVER";
    }
}
