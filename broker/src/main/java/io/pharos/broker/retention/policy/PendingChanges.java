package io.pharos.broker.retention.policy;

import java.util.Set;

/** The changes of topics that this broker knows of, and has not applied yet. One may lengthen a retention. */
@FunctionalInterface
public interface PendingChanges {
    /** Must not block. */
    Set<String> topics();
}
