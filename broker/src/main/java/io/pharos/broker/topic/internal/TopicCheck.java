package io.pharos.broker.topic.internal;

import io.pharos.broker.topic.Topics;
import io.pharos.protocol.frame.RequestFailed;
import java.util.List;

/** A feature's check of the topics that an operator creates or changes, before they are stored. */
@FunctionalInterface
public interface TopicCheck {
    /** Throws {@link RequestFailed} to refuse all of the changes. */
    void check(List<Topics.Change> changes);
}
