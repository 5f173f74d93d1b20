package io.pharos.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One page of a topic's pending timed messages, ordered by due time. Immutable.
 *
 * @param timers the timed messages, with and without names
 * @param nextCursor continues the listing; empty on the last page
 */
public record TimerPage(List<Timer> timers, Optional<String> nextCursor) {
    /** Copies the list. */
    public TimerPage {
        timers = List.copyOf(timers);
    }

    /**
     * A pending timed message.
     *
     * @param name empty if it has none
     * @param dueTime by the broker's clock
     * @param messageId the id in its send receipt
     * @param broker the {@code brokerName} of the broker group that has it
     */
    public record Timer(Optional<String> name, Instant dueTime, String messageId, String broker) {}
}
