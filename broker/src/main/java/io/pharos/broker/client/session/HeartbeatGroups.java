package io.pharos.broker.client.session;

import io.pharos.protocol.broker.Membership;
import java.util.Collection;
import java.util.concurrent.CompletionStage;

/** The group operations that a heartbeat needs. Thread-safe; never blocks. */
public interface HeartbeatGroups {

    /**
     * Whether clients may consume in a group, because it exists or may be created.
     *
     * @throws io.pharos.protocol.frame.RequestFailed with code 26 for an invalid name
     */
    boolean isAllowed(String group);

    /**
     * Creates the missing groups and their retry topics.
     *
     * @param host the clients' host, so that one host cannot use up the whole quota
     * @return a stage that is already complete if nothing was missing, and otherwise completes when all is on disk
     */
    CompletionStage<?> create(Collection<Membership> consumers, String host);
}
