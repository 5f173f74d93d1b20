package io.pharos.admin;

import io.pharos.admin.internal.message.TimerAdmin;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The pending timed messages of a cluster. Thread-safe. Every method blocks, and throws {@link AdminFailure} if it fails, which
 * includes a broker group that is down.
 */
public final class Timers {
    private final AdminSession session;
    private final TimerAdmin timers;

    Timers(AdminSession session) {
        this.session = session;
        timers = new TimerAdmin(session.client());
    }

    /**
     * One page of a topic's pending timers.
     *
     * @param limit from 1 to 1,000
     * @param cursor the {@link TimerPage#nextCursor} of the previous page; null for the first
     */
    public TimerPage list(String topic, int limit, @Nullable String cursor) {
        return page(new TimerAdmin.Filter(topic, null, null, null), limit, cursor);
    }

    /** As {@link #list(String, int, String)}, for the timers that are due from one time to another, both included. */
    public TimerPage list(String topic, Instant from, Instant to, int limit, @Nullable String cursor) {
        return page(new TimerAdmin.Filter(topic, null, from, to), limit, cursor);
    }

    /** The pending timers that have a name: at most one in each broker group. */
    public List<TimerPage.Timer> find(String topic, String name) {
        return page(new TimerAdmin.Filter(topic, name, null, null), ListPendingTimers.MAX_LIMIT, null)
                .timers();
    }

    /**
     * Cancels the timer that has a name, in every broker group. It needs the right to send to the topic.
     *
     * @return true if a timer was pending, and will never be delivered; false if none was
     */
    public boolean cancel(String topic, String name) {
        return session.query(() -> session.complete(timers.cancel(session.scope(), topic, name)));
    }

    private TimerPage page(TimerAdmin.Filter filter, int limit, @Nullable String cursor) {
        TimerAdmin.Page page =
                session.query(() -> session.complete(timers.list(session.scope(), filter, limit, cursor)));
        return new TimerPage(
                page.timers().stream()
                        .map(timer -> new TimerPage.Timer(
                                Optional.ofNullable(timer.name()), timer.dueTime(), timer.messageId(), timer.broker()))
                        .toList(),
                Optional.ofNullable(page.nextCursor()));
    }
}
