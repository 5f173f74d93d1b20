package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.broker.client.stats.Statistics;
import io.pharos.protocol.broker.BrokerStats;
import io.pharos.protocol.broker.ViewBrokerStatsData;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.RequestTable;
import java.util.concurrent.Executor;

/** Handles queries for statistics. */
final class StatsHandlers {
    private final Statistics statistics;

    /** Creates the handlers. */
    StatsHandlers(Statistics statistics) {
        this.statistics = statistics;
    }

    /** Registers the handlers. */
    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, ViewBrokerStatsData.SPEC, answering((request, on) -> view(request)));
    }

    private Reply view(ViewBrokerStatsData request) {
        BrokerStats stats = statistics.find(request.statsName(), request.statsKey());
        if (stats == null) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "The stats <" + Quoted.bounded(request.statsName()) + "> <" + Quoted.bounded(request.statsKey())
                            + "> not exist");
        }
        return Reply.ok(stats.encode());
    }
}
