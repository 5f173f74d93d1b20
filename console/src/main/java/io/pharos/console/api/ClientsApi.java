package io.pharos.console.api;

import io.pharos.admin.internal.cluster.ConnectedClients;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import java.util.List;

/** The producers, and the clients of gRPC and HTTP. */
record ClientsApi(AdminClient reader) {
    void register(ApiRoutes routes) {
        routes.read("/api/clients", this::list);
    }

    private Object list(Input input) {
        input.allow("q", "offset", "limit");
        Partial<List<ConnectedClients.Client>> found = ConnectedClients.list(reader);
        Listing<ConnectedClients.Client> listing = Listing.of(
                input, found.value(), client -> client.id() + " " + client.host() + " " + client.producerGroups());
        return listing.report("clients", found.map(all -> listing.page()));
    }
}
