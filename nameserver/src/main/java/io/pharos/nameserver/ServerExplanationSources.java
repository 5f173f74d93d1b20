package io.pharos.nameserver;

import io.pharos.nameserver.fence.FenceStore;
import io.pharos.nameserver.route.ExplanationSources;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.server.OpenConnections;
import io.pharos.server.access.AccessRules;
import org.jspecify.annotations.Nullable;

/** Supplies route explanations with fences, connections and access rules. */
final class ServerExplanationSources implements ExplanationSources {
    private final FenceStore fences;
    private final OpenConnections connections;
    private final AccessRules access;

    ServerExplanationSources(FenceStore fences, OpenConnections connections, AccessRules access) {
        this.fences = fences;
        this.connections = connections;
        this.access = access;
    }

    @Override
    public @Nullable FenceDecision fence(FenceKey key) {
        FenceDecision decision = fences.get(key);
        return decision != null && decision.holdsAt(fences.nowMillis()) ? decision : null;
    }

    @Override
    public @Nullable String peer(long connectionId) {
        return connections.peer(connectionId);
    }

    @Override
    public @Nullable String refusedBy(String address) {
        return access.refusedBy(GetRouteInfo.SPEC, address);
    }
}
