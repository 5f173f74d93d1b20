package io.pharos.broker.core.schedule;

import java.io.IOException;

/** Work that a master does when it is due. */
@FunctionalInterface
public interface ScheduledWork {
    /** Nothing is pending. */
    long IDLE = Long.MAX_VALUE;

    /**
     * Does a bounded amount of due work. All that earlier steps appended through the state log has been applied. A step
     * that throws is repeated after a pause.
     *
     * @return the wall clock time of the next step, or {@link #IDLE}
     */
    long step(long nowMillis) throws IOException;
}
