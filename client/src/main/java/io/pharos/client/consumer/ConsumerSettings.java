package io.pharos.client.consumer;

import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.route.Names;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@link ConsumerBuilder}. Group and topics are wire names.
 *
 * @param subscriptions by topic; empty for manual assignment
 */
record ConsumerSettings(
        String group,
        SortedMap<String, Subscription> subscriptions,
        Mode mode,
        boolean broadcast,
        boolean registers,
        @Nullable Path offsetDirectory,
        StartPosition start,
        int prefetchBytes,
        boolean autoCommit,
        Duration closeTimeout) {
    enum Mode {
        CONCURRENT,
        ORDERED,
        POLL
    }

    /** Whether a queue must be locked at its broker before it is consumed. */
    boolean locksQueues() {
        return mode == Mode.ORDERED && !broadcast;
    }

    String retryTopic() {
        return Names.RETRY + group;
    }

    /** The subscribed topics, without the retry topic. */
    List<String> topics() {
        return subscriptions.keySet().stream()
                .filter(topic -> !topic.equals(retryTopic()))
                .toList();
    }

    Membership membership() {
        String from = start == StartPosition.EARLIEST
                ? "FIRST_OFFSET"
                : start == StartPosition.LATEST ? "LAST_OFFSET" : "TIMESTAMP";
        return new Membership(
                group,
                mode == Mode.POLL ? "CONSUME_ACTIVELY" : "CONSUME_PASSIVELY",
                broadcast ? "BROADCASTING" : "CLUSTERING",
                "CONSUME_FROM_" + from,
                false,
                subscriptions);
    }
}
