package io.pharos.controller;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The replicated state of all broker groups. */
public interface GroupStore {
    @Nullable
    BrokerGroupState find(String name);

    Collection<BrokerGroupState> all();

    /**
     * Replaces a group if its stored version is the previous one. A state without members removes the group.
     *
     * @return completes once the attempt is committed and applied here. After a failure it may still be applied
     */
    CompletableFuture<Void> propose(BrokerGroupState next);
}
