package io.pharos.nameserver;

import io.pharos.protocol.frame.Quoted;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps {@code ORDER_TOPIC_CONFIG} values out of routes when clients would fail to parse them. Thread-safe. */
final class OrderTopicFilter {
    private static final Logger LOG = LoggerFactory.getLogger(OrderTopicFilter.class);

    /** Clients allocate an object per queue, so the count has at most six digits. */
    private static final Pattern ENTRY = Pattern.compile("[^:]+:[0-9]{1,6}");

    private Map<String, String> reported = Map.of();

    /** Returns the valid values by topic, and logs each invalid one once. */
    synchronized Map<String, String> valid(Map<String, String> byTopic) {
        Map<String, String> valid = new HashMap<>();
        Map<String, String> invalid = new HashMap<>();
        byTopic.forEach((topic, value) -> (isValid(value) ? valid : invalid).put(topic, value));
        invalid.forEach((topic, value) -> {
            if (!value.equals(reported.get(topic))) {
                LOG.warn(
                        "invalid order configuration left out of routes topic=[{}] value=[{}] expected=[broker-a:4;broker-b:4]",
                        Quoted.bounded(topic),
                        Quoted.bounded(value));
            }
        });
        reported = invalid;
        return Map.copyOf(valid);
    }

    /** Like clients, tolerates an empty value and a trailing semicolon. */
    private static boolean isValid(String value) {
        return value.isEmpty()
                || (!value.startsWith(";") && Stream.of(value.split(";", 0)).allMatch(ENTRY.asMatchPredicate()));
    }
}
