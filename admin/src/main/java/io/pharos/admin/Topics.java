package io.pharos.admin;

import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.storage.RetentionPreview;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.admin.internal.topic.TopicPurge;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The topics of a cluster. Thread-safe. Every method blocks, and throws {@link AdminFailure} if it fails. */
public final class Topics {
    private final AdminSession session;
    private final TopicAdmin topics;

    Topics(AdminSession session) {
        this.session = session;
        topics = new TopicAdmin(session.client());
    }

    /** The sorted names of all topics, without system, retry and dead-letter topics. */
    public List<String> list() {
        return session.run(() -> session.complete(topics.list(session.scope(), false)).stream()
                .map(TopicAdmin.Summary::name)
                .toList());
    }

    /** A topic's queues and attributes. */
    public TopicDescription describe(String topic) {
        List<TopicDescription.Queue> queues = new ArrayList<>();
        Map<String, String> attributes = new HashMap<>();
        for (TopicAdmin.Placement on : session.run(() -> session.complete(topics.describe(session.scope(), topic)))) {
            on.attributes().forEach(attributes::putIfAbsent);
            for (int queueId = 0; queueId < on.queues().size(); queueId++) {
                QueueRange range = on.queues().get(queueId);
                queues.add(new TopicDescription.Queue(on.broker(), queueId, range.min(), range.max()));
            }
        }
        return new TopicDescription(topic, queues, attributes);
    }

    /** As {@link #create(String, int, Map)}, without attributes. */
    public void create(String topic, int queues) {
        create(topic, queues, Map.of());
    }

    /**
     * Creates a topic on every broker, and returns once clients can find it. It succeeds if the topic exists with these
     * settings, and fails if it exists with others.
     *
     * @param queues the number of queues on each broker, from 1 to 65,535
     * @param attributes such as {@code message.type=FIFO} or {@code dedup.window=10m}
     */
    public void create(String topic, int queues, Map<String, String> attributes) {
        session.change(
                () -> topics.create(session.scope(), topic, new TopicChange(queues, queues, null, null, attributes)));
    }

    /**
     * Raises the number of queues on each broker that has the topic, and returns once clients can find the new queues.
     * Ordering keys then map to other queues. A lower number is refused, because it would hide messages from consumers.
     */
    public void addQueues(String topic, int totalQueues) {
        session.change(() -> {
            TopicChange change = new TopicChange(totalQueues, totalQueues, null, null, Map.of());
            if (topics.removesReadQueues(session.scope(), topic, change)) {
                throw needsConfirmation("fewer queues would hide messages of " + topic + " from consumers");
            }
            return topics.update(session.scope(), topic, change);
        });
    }

    /** Sets these attributes, and keeps the others. A retention or a hold that would expire stored messages is refused. */
    public void setAttributes(String topic, Map<String, String> attributes) {
        session.change(() -> {
            TopicChange change = new TopicChange(null, null, null, null, attributes);
            // The running groups allow only a longer retention, which a group that is down then gets from the catalog.
            if (topics.retentionLosses(session.scope(), topic, change).stream().anyMatch(RetentionPreview::isCounted)) {
                throw needsConfirmation("this retention would expire stored messages of " + topic);
            }
            if (!topics.holdLosses(session.scope(), topic, change).isEmpty()) {
                throw needsConfirmation("this would expire unread messages that " + topic + " keeps for a group");
            }
            return topics.update(session.scope(), topic, change);
        });
    }

    /** Deletes a topic with its messages, its quota and users' rights on exactly this name. Every server must be running. */
    public void delete(String topic) {
        AdminSession.requireSuccess(
                session
                        .runChange(() -> NameCleanup.deleteTopic(
                                session.client(), session.scope().cluster(), topic))
                        .stream());
    }

    /**
     * Plans to remove a topic's stored messages for all groups. Its settings, rights and consumers stay, and so do messages that
     * arrive after this call. Apache RocketMQ cannot do it.
     */
    public Plan planPurge(String topic) {
        return Plan.of(session, () -> new TopicPurge(session.client(), session.scope(), topic, null));
    }

    /** As {@link #planPurge(String)}, for the messages that were stored before a time. A time in the future is refused. */
    public Plan planPurge(String topic, Instant before) {
        return Plan.of(session, () -> new TopicPurge(session.client(), session.scope(), topic, before));
    }

    private static AdminFailure needsConfirmation(String risk) {
        return new AdminFailure(
                AdminFailure.Reason.REJECTED, risk + "; to do so anyway, confirm it in 'pharos topic update'");
    }
}
