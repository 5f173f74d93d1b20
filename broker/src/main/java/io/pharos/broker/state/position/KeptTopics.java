package io.pharos.broker.state.position;

/** The topics that keep their messages until a consumer group has read them. Thread-safe; never blocks. */
@FunctionalInterface
public interface KeptTopics {
    KeptTopics NONE = (group, topic) -> false;

    boolean isKeptFor(String group, String topic);
}
