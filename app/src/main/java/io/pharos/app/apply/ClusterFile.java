package io.pharos.app.apply;

import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The desired state in a file. A null section is not managed by the file, and a null setting stays as it is. Each item
 * keeps its position in the file, for errors that depend on the cluster's state.
 */
record ClusterFile(
        @Nullable Map<String, Placed<TopicSettings>> topics,
        @Nullable Map<String, Placed<GroupSettings>> groups,
        @Nullable Map<String, User> users,
        @Nullable Map<QuotaSubject, Limits> quotas) {
    /**
     * A topic or a consumer group.
     *
     * @param brokers empty for all
     * @param overrides the complete settings on the broker groups that differ from the others
     */
    record Placed<T>(YamlValue source, T settings, List<String> brokers, Map<String, T> overrides) {
        T on(String broker) {
            return overrides.getOrDefault(broker, settings);
        }
    }

    /** {@code info} has the resolved secret, if there is one. */
    record User(YamlValue source, UserInfo info, List<AclEntry> entries) {}

    record Limits(YamlValue source, Quota quota) {}
}
