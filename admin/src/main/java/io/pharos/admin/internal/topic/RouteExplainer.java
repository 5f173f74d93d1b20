package io.pharos.admin.internal.topic;

import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.extension.ExplainRoute;
import io.pharos.protocol.extension.RouteExplanation;
import io.pharos.protocol.frame.ResponseCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects every name server's explanation of a route, because they can disagree. */
public final class RouteExplainer {
    private RouteExplainer() {}

    /** The {@code explanation} is null for Apache RocketMQ's name server, which cannot explain routes. */
    public record View(String nameServer, @Nullable RouteExplanation explanation) {}

    public static Partial<List<View>> explain(AdminClient client, String topic) {
        ResourceNames.checkTopic(topic);
        return client.gather(
                        client.nameServers(),
                        address -> new View(
                                address,
                                client.find(
                                                address,
                                                new ExplainRoute(topic, null, null),
                                                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                                                RouteExplanation::decode)
                                        .orElse(null)))
                .map(views -> List.copyOf(views.values()));
    }
}
