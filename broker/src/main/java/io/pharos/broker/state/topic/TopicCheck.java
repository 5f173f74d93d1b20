package io.pharos.broker.state.topic;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A feature's check of the topics that an operator creates or changes, before they are stored. */
@FunctionalInterface
public interface TopicCheck {
    /** A topic as it is, and as it is to be. */
    interface Change {
        /** Null if the topic is new. */
        @Nullable
        TopicConfig before();

        /** Null if the topic is deleted. */
        @Nullable
        TopicConfig after();
    }

    /** Throws {@link RequestFailed} to refuse all of the changes. */
    void check(List<? extends Change> changes);
}
