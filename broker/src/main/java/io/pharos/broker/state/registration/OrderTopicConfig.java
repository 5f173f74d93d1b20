package io.pharos.broker.state.registration;

import io.pharos.broker.state.topic.Topics;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Marks the topics as ordered that the name servers list in the namespace {@code ORDER_TOPIC_CONFIG}. The list comes
 * with every registration response, so a topic that is created later, or whose mark could not be stored, is marked
 * after the next registration.
 *
 * @param writing runs the change, which blocks on disk I/O
 */
record OrderTopicConfig(Topics topics, Executor writing) implements Consumer<SortedMap<String, String>> {
    @Override
    public void accept(SortedMap<String, String> table) {
        if (table.keySet().stream().anyMatch(topics::isUnordered)) {
            writing.execute(() -> topics.order(table.keySet()));
        }
    }
}
