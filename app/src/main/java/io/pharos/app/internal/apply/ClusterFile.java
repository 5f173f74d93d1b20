package io.pharos.app.internal.apply;

import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a file asks for. A null section is not managed by the file, and a null setting stays as it is. Each item keeps its
 * place in the file, for the faults that only the cluster's state shows.
 */
record ClusterFile(
        @Nullable Map<String, Topic> topics,
        @Nullable Map<String, Group> groups,
        @Nullable Map<String, User> users,
        @Nullable Map<QuotaSubject, Limits> quotas) {
    /** An empty list of brokers means all. */
    record Topic(
            YamlValue source,
            TopicChange settings,
            @Nullable Map<String, String> attributes,
            List<String> brokers) {}

    record Group(
            YamlValue source,
            @Nullable Integer maxRetries,
            @Nullable Boolean ordered,
            @Nullable Boolean enabled,
            @Nullable Boolean broadcast,
            @Nullable Map<String, String> attributes,
            List<String> brokers) {}

    /** {@code info} has the resolved secret, if there is one. */
    record User(YamlValue source, UserInfo info, List<AclEntry> entries) {}

    record Limits(YamlValue source, Quota quota) {}
}
