package io.pharos.console.api;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.topic.LiteTopicAdmin;
import io.pharos.console.http.ApiRoutes;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import java.util.Objects;

/** The lite topics of a parent. */
record LiteApi(AdminClient reader) {
    private static final int DEFAULT_LIMIT = 100;

    void register(ApiRoutes routes) {
        routes.read(
                "/api/topics/{topic}/lite",
                input -> ApiRoutes.report(
                        "lite",
                        new LiteTopicAdmin(reader)
                                .list(
                                        Scope.ALL,
                                        input.allow("q", "limit").path("topic"),
                                        Objects.requireNonNullElse(input.text("q"), ""),
                                        input.integer("limit", 1, ListLiteTopics.MAX_LIMIT, DEFAULT_LIMIT))));
    }
}
