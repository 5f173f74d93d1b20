package io.pharos.broker.state.access;

import io.pharos.broker.core.request.Authorization;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.replication.GetBrokerEpochs;
import io.pharos.remoting.Gate;
import io.pharos.server.access.Plane;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A store keeps the strongest protection that a master has enforced. A broker with weaker settings does not start on that store,
 * and serves no client once it has copied it. Thread-safe.
 */
final class RequiredProtection {
    /** With these, the tools find out what is wrong with a broker. They reveal no message, topic or user. */
    private static final Set<RequestSpec<?>> DIAGNOSTICS = Set.of(
            GetBrokerConfig.SPEC,
            GetBrokerRuntimeInfo.SPEC,
            GetBrokerHaStatus.SPEC,
            GetBrokerEpochs.SPEC,
            GetMirrorStatus.SPEC);

    private final AccessControl access;
    private final UserTable table;
    private final Protection own;
    private final boolean mayWeaken;

    RequiredProtection(AccessControl access) {
        this.access = access;
        mayWeaken = access.allowsWeakerAccess();
        table = access.accounts.table();
        if (access.isEnabled()) {
            own = access.evaluator.isAuthorizing() ? Protection.AUTHORIZATION : Protection.AUTHENTICATION;
        } else {
            own = Protection.NONE;
        }
    }

    /** Why this broker must not serve its store; null if it may. */
    @Nullable
    String problem() {
        Protection required = table.protection();
        return own.isWeakerThan(required) && !mayWeaken
                ? "this store has been served with " + required.settings + ", and this broker's settings are weaker;"
                        + " give it the group's security settings, or to weaken them on purpose, set allowWeakerAccess=true"
                : null;
    }

    /** Fails the startup for a {@link #problem}. */
    void checkAtStartup() throws IOException {
        String problem = problem();
        if (problem != null) {
            throw new IOException(problem);
        }
    }

    /** What a master must record; null if the record is right. Report-only mode protects nothing yet. */
    @Nullable
    Protection toRecord() {
        Protection required = table.protection();
        boolean isStronger = required.isWeakerThan(own) && !access.isReportOnly();
        return isStronger || (own.isWeakerThan(required) && mayWeaken) ? own : null;
    }

    /** Refuses a request while there is a {@link #problem}, with a code after which clients try another broker. */
    @Nullable
    Gate gate(RequestDescriptor<?> descriptor, @Nullable Gate next) {
        if (own == Protection.AUTHORIZATION
                || descriptor.plane() == Plane.BROKER
                || descriptor.authorization().audience() == Authorization.Audience.ANYBODY
                || DIAGNOSTICS.contains(descriptor.spec())) {
            return next;
        }
        return (connection, command) -> {
            String credential = next == null ? null : next.check(connection, command);
            String problem = problem();
            if (problem != null) {
                throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, problem);
            }
            return credential;
        };
    }
}
