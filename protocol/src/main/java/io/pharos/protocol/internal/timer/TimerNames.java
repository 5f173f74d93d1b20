package io.pharos.protocol.internal.timer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.route.TopicRoute;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The properties and limits of timers with names, which brokers, clients and tools share. */
public final class TimerNames {
    /** The property in which a producer names a timed message. */
    public static final String PROPERTY = "PHAROS_TIMER_NAME";

    /** Has the name once the message no longer waits under it. A retry or a forwarded message thus replaces no timer. */
    public static final String FORMER_NAME = "PHAROS_TIMER_FORMER_NAME";

    /**
     * Marks the waiting record of a broker that knows names, and says how it arrived. A send that has this property is
     * therefore a copy of such a record.
     */
    public static final String ARRIVAL = "PHAROS_TIMER_ARRIVAL";

    /** In the response to a send with a name: whether it has replaced a pending timer. */
    public static final String REPLACED_FIELD = "timerReplaced";

    /** The longest name, in UTF-8 bytes. */
    public static final int MAX_BYTES = 256;

    public static final int FEATURE_LEVEL = 8;

    private TimerNames() {}

    /** Why a text cannot name a timer; null if it can. */
    public static @Nullable String problem(String name) {
        if (name.isBlank()) {
            return "a timer's name must not be blank";
        }
        if (name.length() > MAX_BYTES / 3 && name.getBytes(UTF_8).length > MAX_BYTES) {
            return "a timer's name has at most " + MAX_BYTES + " bytes; use a digest of it";
        }
        return name.codePoints().anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)
                ? "a timer's name must be Unicode text without control characters; encode it first"
                : null;
    }

    /** Why a send with a name has failed despite its successful response; null unless the broker has ignored the name. */
    public static @Nullable String problemIn(ExtFields response, String brokerName) {
        return response.get(REPLACED_FIELD) != null || response.get(Deduplication.RECEIPTS_FIELD) != null
                ? null
                : "broker [" + brokerName
                        + "] has stored the message, but not its timer name, so it will arrive and replaces"
                        + " nothing; timer names need Pharos 1.5 or later";
    }

    /** The broker group that producers send a name to, among groups that are sorted by name; null if there is none. */
    public static @Nullable String homeOf(String name, Collection<String> groups) {
        return KeyLayout.groupOfIdempotencyKey(name.hashCode(), groups);
    }

    /** The broker groups that may have timers of a topic, including those that are down. */
    public static SortedSet<String> groupsOf(TopicRoute route) {
        SortedSet<String> groups = new TreeSet<>(route.closedBrokers());
        route.brokers().forEach(broker -> groups.add(broker.brokerName()));
        route.reservedQueues().forEach((group, queues) -> {
            if (queues > 0) {
                groups.add(group);
            }
        });
        return groups;
    }
}
