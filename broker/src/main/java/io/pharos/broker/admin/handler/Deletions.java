package io.pharos.broker.admin.handler;

import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.RetryTopics;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes topics and groups with all their state, so that a new one of the same name starts empty. Thread-safe; blocks
 * on disk I/O.
 *
 * <p>The topic or group itself is deleted first, so that nothing is added to the state that is deleted afterwards. If a
 * step fails, repeating the deletion completes it.
 */
public final class Deletions {
    private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);

    /** The prefix of Apache RocketMQ's light message queues, which have no topic configuration. */
    private static final String LMQ_PREFIX = "%LMQ%";

    private final Topics topics;
    private final Groups groups;
    private final Offsets offsets;
    private final RetryTopics retryTopics;
    private final Statistics statistics;
    private final MessageStore store;
    private final Consumer<String> onRemoved;
    private final boolean separatesUsers;

    /**
     * Creates the service.
     *
     * @param onRemoved receives a topic as soon as its queues are unreachable
     */
    public Deletions(
            Topics topics,
            Groups groups,
            Offsets offsets,
            Statistics statistics,
            MessageStore store,
            Consumer<String> onRemoved,
            boolean separatesUsers) {
        this.separatesUsers = separatesUsers;
        this.topics = topics;
        this.groups = groups;
        this.offsets = offsets;
        this.statistics = statistics;
        this.store = store;
        this.onRemoved = onRemoved;
        retryTopics = new RetryTopics(offsets::topicsOf, topic -> topics.find(topic) != null, groups::contains);
    }

    /**
     * Deletes a topic, its queues, all groups' offsets in it, and the retry topics that serve only this topic.
     *
     * @return the deleted topic; null if it did not exist
     * @throws RequestFailed with code 1 if the deletion is incomplete
     */
    @Nullable
    TopicConfig topic(String topic) {
        Set<String> retries = popRetryTopicsOf(topic);
        TopicConfig before = deleteOne(topic);
        retries.forEach(this::deleteOne);
        return before;
    }

    private Set<String> popRetryTopicsOf(String topic) {
        Set<String> retries = new TreeSet<>();
        topics.all().keySet().stream()
                .filter(name -> name.startsWith(Names.RETRY) && name.endsWith("+" + topic))
                .forEach(retries::add);
        offsets.groupsOf(topic).forEach(group -> retries.addAll(retryTopics.ofPops(group, topic)));
        return retries;
    }

    private @Nullable TopicConfig deleteOne(String topic) {
        TopicConfig before = topics.delete(topic);
        if (before != null) {
            store.beginAnew(topic);
        }
        try {
            store.deleteQueues(topic, () -> {
                onRemoved.accept(topic);
                offsets.deleteTopic(topic);
            });
        } catch (IOException | UncheckedIOException failure) {
            throw unfinished("topic[" + Quoted.bounded(topic) + "]", failure);
        }
        groups.forgetTopic(topic);
        statistics.forgetTopic(topic);
        return before;
    }

    /**
     * Deletes a group, its offsets in all topics and its retries. Its dead letters are kept for operators.
     *
     * @return the deleted group; null if it did not exist
     * @throws RequestFailed with code 1 if the deletion is incomplete
     */
    @Nullable
    GroupConfig group(String group) {
        GroupConfig before = groups.delete(group);
        List<String> retries = retryTopicsOf(group);
        try {
            offsets.deleteGroup(group);
        } catch (UncheckedIOException failure) {
            throw unfinished("group [" + Quoted.bounded(group) + "]", failure);
        }
        statistics.forgetGroup(group);
        retries.forEach(this::deleteOne);
        return before;
    }

    /** With access control, a later group of the name may be another team's, so it must not get the retries. */
    @Nullable
    GroupConfig groupKeepingOffsets(String group) {
        GroupConfig before = groups.delete(group);
        if (separatesUsers) {
            retryTopicsOf(group).forEach(this::deleteOne);
        }
        return before;
    }

    private List<String> retryTopicsOf(String group) {
        return topics.all().keySet().stream()
                .filter(topic -> retryTopics.belongsTo(group, topic))
                .toList();
    }

    /**
     * Deletes the queues of topics that no longer exist.
     *
     * @return the names of those topics
     * @throws RequestFailed with code 1 if not all could be deleted
     */
    Set<String> leftovers() {
        Set<String> leftovers = new TreeSet<>(store.topics());
        leftovers.removeIf(
                topic -> topics.find(topic) != null || topics.isSystem(topic) || topic.startsWith(LMQ_PREFIX));
        leftovers.forEach(this::deleteOne);
        return leftovers;
    }

    private static RequestFailed unfinished(String subject, Exception failure) {
        LOG.error("deletion not finished what=[{}]", subject, failure);
        return new RequestFailed(
                ResponseCode.SYSTEM_ERROR,
                subject + " is deleted, but not all that belongs to it: see the broker's log, and delete it again");
    }
}
