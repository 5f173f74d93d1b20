package io.pharos.admin;

import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Discovery;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.topic.LiteTopicAdmin;
import io.pharos.protocol.broker.LiteGroup;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups of a cluster, with their offsets and lag. Thread-safe. Every method blocks, and throws {@link AdminFailure}
 * if it fails.
 */
public final class Groups {
    private final Session session;
    private final GroupAdmin groups;

    Groups(Session session) {
        this.session = session;
        groups = new GroupAdmin(session.client());
    }

    /** The sorted names of all groups, without system groups. */
    public List<String> list() {
        return session.run(() -> session.complete(groups.names(session.scope())).stream()
                .filter(group -> !ResourceNames.isSystemGroup(group))
                .toList());
    }

    /** A group's members, offsets and lag. It fails if a broker is down, and so never reports too low a lag. */
    public GroupDescription describe(String group) {
        return session.run(() -> {
            GroupAdmin.Group found = session.complete(groups.describe(session.scope(), group));
            long lag =
                    found.queues().stream().mapToLong(GroupAdmin.QueueLag::lag).sum();
            return new GroupDescription(
                    group,
                    found.members().stream()
                            .map(member -> String.valueOf(member.clientId()))
                            .toList(),
                    found.broadcasting() ? OptionalLong.empty() : OptionalLong.of(lag + liteLag(group)),
                    found.queues().stream().map(Groups::offset).toList());
        });
    }

    /**
     * Creates a group on every broker. It succeeds if the group exists with these settings, and fails if it exists with others.
     *
     * @param maxRetries the retry limit for consumers that set none, 0 or more; a group that a consumer creates has 16
     * @param attributes such as {@code lite.bind.topic}
     */
    public void create(String group, int maxRetries, Map<String, String> attributes) {
        session.change(() -> groups.create(session.scope(), group, maxRetries, attributes));
    }

    /**
     * Deletes a group with its offsets, retries, dead letters, quota and users' rights on exactly this name. The group
     * must have no online member, and every server must be running.
     */
    public void delete(String group) {
        String cluster = session.scope().cluster();
        Session.requireSuccess(session
                .run(() -> NameCleanup.ofGroup(session.client(), cluster, group).after(groups.delete(cluster, group)))
                .stream());
    }

    /**
     * Moves a group to the first message of a topic that was stored at or after a time. {@link Instant#EPOCH} selects the
     * oldest retained message. Consumers may be online. Every server must be running, and the group must not be broadcasting.
     * A time in the future is refused.
     */
    public void resetOffsets(String group, String topic, Instant time) {
        reset(group, topic, time);
    }

    /** As {@link #resetOffsets}, to the end of each queue. The group never receives the messages that it skips. */
    public void skipToEnd(String group, String topic) {
        reset(group, topic, null);
    }

    private void reset(String group, String topic, @Nullable Instant time) {
        session.change(() -> new OffsetReset(session.client(), session.scope(), group, topic, time).apply());
    }

    /** A lite group has no offsets in queues. The brokers count its lag by the parent topic that it is bound to. */
    private long liteLag(String group) {
        Optional<String> parent = session
                .complete(new Discovery(session.client()).query(session.scope(), BrokerClient::groups))
                .values()
                .stream()
                .flatMap(table -> Optional.ofNullable(table.get(group)).stream())
                .flatMap(config -> Optional.ofNullable(config.attributes().get(LiteGroup.BIND_TOPIC)).stream())
                .findFirst();
        if (parent.isEmpty()) {
            return 0;
        }
        return session
                .complete(new LiteTopicAdmin(session.client()).list(session.scope(), parent.get(), "", 1))
                .groups()
                .stream()
                .filter(bound -> bound.group().equals(group))
                .mapToLong(LiteTopicAdmin.Group::lag)
                .sum();
    }

    private static GroupDescription.Offset offset(GroupAdmin.QueueLag queue) {
        Long committed = queue.offset();
        return new GroupDescription.Offset(
                queue.topic(),
                queue.broker(),
                queue.queueId(),
                committed == null ? OptionalLong.empty() : OptionalLong.of(committed),
                queue.lag());
    }
}
