package io.pharos.broker.state.offset;

import io.pharos.protocol.route.TopicConfig;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which topics, groups and subscriptions the broker knows. Thread-safe; never blocks. */
public interface Directory {

    /** Returns a topic, or null if it does not exist. */
    @Nullable
    TopicConfig topic(String topic);

    /** Whether a group is configured. Creates none. */
    boolean hasGroup(String group);

    /** All configured groups. */
    Collection<String> groups();

    /** The topics that a group's online members subscribe to; empty if no member is online. */
    Set<String> subscribed(String group);
}
