package io.pharos.broker.registration.internal.feature;

import io.pharos.broker.topic.Topics;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Marks the topics as ordered that name servers have in their table of such, namespace {@code ORDER_TOPIC_CONFIG}. It comes
 * with the answer to each registration, so a topic that is created later, or could not be stored, gets its mark with the next.
 *
 * @param writing waits for the disk
 */
record OrderedTopics(Topics topics, Executor writing) implements Consumer<SortedMap<String, String>> {
    @Override
    public void accept(SortedMap<String, String> table) {
        if (table.keySet().stream().anyMatch(topics::isUnordered)) {
            writing.execute(() -> topics.order(table.keySet()));
        }
    }
}
