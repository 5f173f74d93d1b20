package io.pharos.broker.state.access;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclResource;
import java.util.Set;
import java.util.stream.Collectors;

/** A resource on which a request needs any one of some actions. */
record Need(AclResource resource, Set<AclAction> actions) {
    String resourceText() {
        return Quoted.bounded(resource.toString());
    }

    String actionsText() {
        return actions.stream().sorted().map(AclAction::toString).collect(Collectors.joining(","));
    }

    /** Whether it asks for metadata only. A query that returns messages accepts Sub too. */
    boolean isQuery() {
        return !actions.contains(AclAction.SUB)
                && (actions.contains(AclAction.GET) || actions.contains(AclAction.LIST));
    }
}
