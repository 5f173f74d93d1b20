package io.pharos.broker.state.topic;

import io.pharos.protocol.route.TopicConfig;

/** A feature's defaults for the topics that an operator or a send creates. */
@FunctionalInterface
public interface TopicDefaults {
    /** Returns a new topic as it is to be stored. Changes nothing. */
    TopicConfig apply(TopicConfig created);
}
