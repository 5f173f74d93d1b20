package io.pharos.broker.state.group;

import io.pharos.protocol.broker.GroupConfig;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** A feature's check of a group that an operator creates or changes, before it is stored. It may block. */
@FunctionalInterface
public interface GroupCheck {
    /** Throws to refuse the whole request. {@code before} is null if the group is new. */
    void check(@Nullable GroupConfig before, GroupConfig after);

    /** Runs once all checks have passed, with every group that the request changes. It may still throw. */
    default void beforeStoring(Collection<GroupConfig> changed) {}
}
