package io.pharos.console.api;

import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.console.history.RateHistory;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The points of charts. All users share one history, so each request first has the brokers confirm what its user may see. */
record HistoryApi(AdminClient reader, ClusterReads snapshots, RateHistory history) {
    private static final int DEFAULT_MINUTES = 60;

    void register(ApiRoutes routes) {
        routes.read("/api/history", input -> total(range(input)));
        routes.read("/api/groups/{group}/history", input -> ofGroup(input.path("group"), range(input)));
        routes.read("/api/topics/{topic}/history", input -> ofTopic(input.path("topic"), range(input)));
    }

    private static Duration range(Input input) {
        return Duration.ofMinutes(
                input.allow("minutes").integer("minutes", 1, (int) RateHistory.RETENTION.toMinutes(), DEFAULT_MINUTES));
    }

    private Map<String, Object> total(Duration range) {
        if (snapshots.seesCluster()) {
            return ApiRoutes.report("points", history.ofCluster(range));
        }
        List<String> topics = snapshots.userTopics.get().value().stream()
                .map(TopicAdmin.Summary::name)
                .toList();
        return ApiRoutes.report("points", history.of(snapshots.groupNames.get().value(), topics, range));
    }

    private Map<String, Object> ofGroup(String group, Duration range) {
        new DeadLetters(reader).requireGroup(group);
        return ApiRoutes.report("points", history.of(List.of(group), List.of(), range));
    }

    /** The groups of other teams may consume a team's topic. */
    private Map<String, Object> ofTopic(String topic, Duration range) {
        new TopicAdmin(reader).requireExists(topic);
        return ApiRoutes.report(
                "points",
                snapshots.seesCluster() ? history.ofTopic(topic, range) : history.of(List.of(), List.of(topic), range));
    }
}
