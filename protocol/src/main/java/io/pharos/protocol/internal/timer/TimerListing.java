package io.pharos.protocol.internal.timer;

import io.pharos.protocol.extension.TimerKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One page of a topic's pending timers in all broker groups, ordered by due time, group and id.
 *
 * @param name null for all timers
 * @param cursor the {@link Result#next} of the previous page; null for the first
 */
public record TimerListing(
        String topic,
        @Nullable String name,
        long fromMillis,
        long untilMillis,
        int limit,
        @Nullable String cursor) {
    private static final Pattern CURSOR = Pattern.compile("(\\d{1,18}):(\\d{1,18}):(.+)");

    /** A timer, and the broker group that has it. */
    public record Entry(String broker, ListPendingTimers.Timer timer) {
        private Position position() {
            return new Position(timer.dueMillis(), broker, timer.id());
        }
    }

    /**
     * A page can be short, and even empty, although more follow.
     *
     * @param next the cursor of the next page; null at the end
     */
    public record Result(List<Entry> entries, @Nullable String next) {}

    private record Position(long dueMillis, String broker, long id) {
        static final Comparator<Position> ORDER = Comparator.comparingLong(Position::dueMillis)
                .thenComparing(Position::broker)
                .thenComparingLong(Position::id);

        static Position parse(String cursor) {
            Matcher parts = CURSOR.matcher(cursor);
            if (!parts.matches()) {
                throw new IllegalArgumentException("the cursor is invalid; pass that of the previous page unchanged");
            }
            return new Position(Long.parseLong(parts.group(1)), parts.group(3), Long.parseLong(parts.group(2)));
        }

        String text() {
            return dueMillis + ":" + id + ":" + broker;
        }
    }

    /** Throws {@link IllegalArgumentException} with the cause if the name, the limit or the cursor is invalid. */
    public TimerListing {
        String problem = name == null ? null : TimerNames.problem(name);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        if (limit < 1 || limit > ListPendingTimers.MAX_LIMIT) {
            throw new IllegalArgumentException("the limit must be between 1 and " + ListPendingTimers.MAX_LIMIT);
        }
        if (cursor != null) {
            Position unused = Position.parse(cursor);
        }
    }

    public ListPendingTimers requestTo(String broker) {
        Position start = cursor == null ? new Position(fromMillis, "", 0) : Position.parse(cursor);
        int order = broker.compareTo(start.broker);
        return new ListPendingTimers(
                topic,
                name,
                order < 0 ? start.dueMillis + 1 : start.dueMillis,
                order == 0 ? start.id : 0,
                untilMillis,
                limit);
    }

    /** Combines the responses of all broker groups. */
    public Result merge(Map<String, ListPendingTimers.Page> pages) {
        List<Entry> all = new ArrayList<>();
        List<Position> unread = new ArrayList<>();
        pages.forEach((broker, page) -> {
            page.timers().forEach(timer -> all.add(new Entry(broker, timer)));
            TimerKey next = page.next();
            if (next != null) {
                unread.add(new Position(next.dueMillis(), broker, next.id()));
            }
        });
        all.sort(Comparator.comparing(Entry::position, Position.ORDER));
        if (all.size() > limit) {
            unread.add(all.get(limit).position());
        }
        Position end = unread.stream().min(Position.ORDER).orElse(null);
        return end == null
                ? new Result(List.copyOf(all), null)
                : new Result(
                        all.stream()
                                .filter(entry -> Position.ORDER.compare(entry.position(), end) < 0)
                                .toList(),
                        end.text());
    }
}
