package io.pharos.broker.replication.failover;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a replica's problem once it has lasted for two seconds, and again only when it changes. Runs on the loop. */
final class TroubleLog {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
    private static final int TICKS_BEFORE_REPORT = 20;

    private @Nullable String reported;
    private long ticks;

    /**
     * To be called at each tick of the replica.
     *
     * @param trouble null if there is none
     * @param isLogged whether the replica has already logged it as an error
     */
    void tick(@Nullable String trouble, boolean isLogged) {
        ticks = trouble == null ? 0 : ticks + 1;
        if (trouble == null) {
            reported = null;
        } else if (!isLogged && ticks % TICKS_BEFORE_REPORT == 0 && !trouble.equals(reported)) {
            reported = trouble;
            LOG.warn("replication is degraded reason=[{}]", trouble);
        }
    }
}
