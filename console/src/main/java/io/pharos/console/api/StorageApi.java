package io.pharos.console.api;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.console.http.ApiRoutes;

/** What brokers store in each tier. */
final class StorageApi {
    private static final int MAX_TOPICS = 100;

    private final StorageAdmin reader;

    StorageApi(AdminClient reader) {
        this.reader = new StorageAdmin(reader);
    }

    void register(ApiRoutes routes) {
        routes.read(
                "/api/storage",
                input -> ApiRoutes.report(
                        "brokers", reader.status(Scope.ALL, input.allow("topic").text("topic"), MAX_TOPICS)));
    }
}
