package io.pharos.broker.consume.pop;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The clients of the HTTP API that read from this master. They keep no connection, so one counts as running while it has popped
 * lately or holds a message. The times follow the wall clock, as invisible times do. Thread-safe.
 */
final class HttpConsumers {
    /** A crashed consumer may hold a message for hours, and must not prevent the deletion of its group for so long. */
    private static final long MAX_WORK_MILLIS = Duration.ofMinutes(15).toMillis();

    private static final int CAPACITY = 4_096;

    private final Clock clock;
    private final LeaseReports leases;
    private final Map<Key, LastPop> lastPops = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(CAPACITY)
            .<Key, LastPop>build()
            .asMap();

    private record Key(String group, String topic, String clientId) {}

    private record LastPop(String filter, long millis) {}

    HttpConsumers(Clock clock, LeaseReports leases) {
        this.clock = clock;
        this.leases = leases;
    }

    void popped(String group, String topic, String clientId, String filter) {
        lastPops.put(new Key(group, topic, clientId), new LastPop(filter, clock.wallMillis()));
    }

    /** The time of the last pop; empty if no consumer of the group runs. */
    OptionalLong lastPopMillis(String group) {
        return running(group::equals).mapToLong(pop -> pop.getValue().millis).max();
    }

    List<GetPopConsumers.Consumer> list() {
        return running(any -> true)
                .map(pop -> describe(pop.getKey(), pop.getValue()))
                .toList();
    }

    /** The id has the client's host, whereas the connection may be that of a broker that forwards. */
    private static GetPopConsumers.Consumer describe(Key key, LastPop pop) {
        String host = key.clientId.substring(key.clientId.indexOf('@') + 1);
        return new GetPopConsumers.Consumer(key.group, key.clientId, host, "HTTP", key.topic, pop.filter);
    }

    private Stream<Map.Entry<Key, LastPop>> running(Predicate<String> groups) {
        long nowMillis = clock.wallMillis();
        lastPops.values().removeIf(pop -> Math.abs(nowMillis - pop.millis) >= MAX_WORK_MILLIS);
        return lastPops.entrySet().stream()
                .filter(pop -> groups.test(pop.getKey().group))
                .filter(pop -> Math.abs(nowMillis - pop.getValue().millis) < GetGroupLag.HTTP_IDLE_TIME.toMillis()
                        || holdsMessages(pop.getKey()));
    }

    private boolean holdsMessages(Key key) {
        return leases.isAnyHeldBy(new GroupTopic(key.group, key.topic), GetPopConsumers.holderOf(key.clientId));
    }
}
