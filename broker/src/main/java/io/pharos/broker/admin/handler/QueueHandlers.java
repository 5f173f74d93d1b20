package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;
import static io.pharos.remoting.Handler.handingOver;

import io.pharos.broker.state.offset.Directory;
import io.pharos.broker.state.offset.QueueLookup;
import io.pharos.broker.state.offset.Reports;
import io.pharos.protocol.broker.GetEarliestMsgStoretime;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RequestTable;
import java.util.concurrent.Executor;

/** Handles queries about the offset ranges of queues. None of them creates anything. */
final class QueueHandlers {
    private final QueueLookup queues;
    private final Directory directory;
    private final Reports reports;

    /** Creates the handlers. */
    QueueHandlers(QueueLookup queues, Directory directory, Reports reports) {
        this.queues = queues;
        this.directory = directory;
        this.reports = reports;
    }

    /**
     * Registers the handlers.
     *
     * @param lookups runs the requests of starting consumers that may read from disk
     * @param admin runs admin requests
     */
    void enter(RequestTable.Builder table, Executor lookups, Executor admin) {
        table.onEventLoop(
                        GetMaxOffset.SPEC,
                        handingOver(
                                lookups,
                                query -> queues.isUnopened(query.topic(), query.queueId()),
                                answering((request, on) -> max(request))))
                .onEventLoop(
                        GetMinOffset.SPEC,
                        handingOver(
                                lookups,
                                query -> queues.isUnopened(query.topic(), query.queueId()),
                                answering((request, on) -> min(request))))
                .on(lookups, SearchOffsetByTimestamp.SPEC, answering((request, on) -> search(request)))
                .on(lookups, GetEarliestMsgStoretime.SPEC, answering((request, on) -> earliest(request)))
                .on(admin, GetTopicStatsInfo.SPEC, answering((request, on) -> stats(request)));
    }

    private Reply max(GetMaxOffset request) {
        return Reply.ok(new GetMaxOffset.Answer(queues.maxOffset(request.topic(), request.queueId())).toExt());
    }

    private Reply min(GetMinOffset request) {
        return Reply.ok(new GetMinOffset.Answer(queues.minOffset(request.topic(), request.queueId())).toExt());
    }

    private Reply search(SearchOffsetByTimestamp request) {
        String lite = request.liteTopic();
        if (lite != null && !lite.isBlank()) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "SEARCH_OFFSET_BY_TIMESTAMP: liteTopic[" + Quoted.bounded(lite)
                            + "] refused: lite topics are not searched by time; omit it to query topic["
                            + Quoted.bounded(request.topic()) + "]");
        }
        long offset = queues.offsetByTime(request.topic(), request.queueId(), request.timestamp(), request.lower());
        return Reply.ok(new SearchOffsetByTimestamp.Answer(offset).toExt());
    }

    private Reply earliest(GetEarliestMsgStoretime request) {
        long millis = queues.earliestTime(request.topic(), request.queueId());
        return Reply.ok(new GetEarliestMsgStoretime.Answer(millis).toExt());
    }

    private Reply stats(GetTopicStatsInfo request) {
        return Reply.ok(reports.ends(existing(directory, request.topic())).encode());
    }

    /** Returns a topic, or throws Apache RocketMQ's error for a missing one. */
    static TopicConfig existing(Directory directory, String topic) {
        TopicConfig config = directory.topic(topic);
        if (config == null) {
            throw new RequestFailed(ResponseCode.TOPIC_NOT_EXIST, "topic[" + Quoted.bounded(topic) + "] not exist");
        }
        return config;
    }
}
