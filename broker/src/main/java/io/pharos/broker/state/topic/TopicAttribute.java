package io.pharos.broker.state.topic;

import io.pharos.protocol.route.TopicConfig;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A topic attribute that a feature adds. The topics store and replicate its value.
 *
 * @param isValid tests a new value
 * @param expected describes the valid values, after the word "use" in a refusal
 */
public record TopicAttribute(String name, Predicate<String> isValid, String expected) {
    /** The value in a topic; null if it is not set. */
    public @Nullable String of(TopicConfig topic) {
        return topic.attributes().get(name);
    }
}
