package io.pharos.broker.handler;

import io.pharos.broker.group.Groups;
import io.pharos.broker.offset.Offsets;
import io.pharos.broker.stats.Statistics;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes topics and groups out of the broker with all that belongs to them, so that another one of the name begins anew.
 * Thread-safe; waits for the disk.
 *
 * <p>The topic or group goes first, so that nothing more comes to what is deleted after it. Where a step fails, deleting it
 * once more does the rest.
 */
public final class Deletions {
    private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);

    /** Queues of the original's light topics, which have no settings of their own. */
    private static final String LIGHT = "%LMQ%";

    private final Topics topics;
    private final Groups groups;
    private final Offsets offsets;
    private final Statistics statistics;
    private final MessageStore store;
    private final Consumer<String> gone;
    private final boolean separatesUsers;

    /**
     * Deletes from these.
     *
     * @param gone is given a topic as soon as nobody finds its queues
     */
    public Deletions(
            Topics topics,
            Groups groups,
            Offsets offsets,
            Statistics statistics,
            MessageStore store,
            Consumer<String> gone) {
        this(topics, groups, offsets, statistics, store, gone, false);
    }

    /** The same for a broker that may have access control. */
    public Deletions(
            Topics topics,
            Groups groups,
            Offsets offsets,
            Statistics statistics,
            MessageStore store,
            Consumer<String> gone,
            boolean separatesUsers) {
        this.separatesUsers = separatesUsers;
        this.topics = topics;
        this.groups = groups;
        this.offsets = offsets;
        this.statistics = statistics;
        this.store = store;
        this.gone = gone;
    }

    /**
     * Deletes a topic, its queues, all groups' offsets in it, and the topics that hold nothing but its retries.
     *
     * @return as it was; null when there was none
     * @throws RequestFailed 1 when not all of it could be deleted
     */
    @Nullable
    TopicConfig topic(String topic) {
        Set<String> retries = retriesOfAlone(topic);
        TopicConfig before = only(topic);
        retries.forEach(this::only);
        return before;
    }

    /**
     * Topics of messages that consumers popped and could do nothing with. Source of the names: the original's {@code
     * KeyBuilder}; of the older one it is not certain whose it is, as it may be that of another group's plain retries.
     */
    private Set<String> retriesOfAlone(String topic) {
        Set<String> retries = new TreeSet<>();
        for (String group : offsets.groupsOf(topic)) {
            retries.add(Names.RETRY + group + "+" + topic);
            String legacy = Names.RETRY + group + "_" + topic;
            if (groups.find(group + "_" + topic) == null
                    && offsets.find(group, legacy, 0).isPresent()) {
                retries.add(legacy);
            }
        }
        retries.removeIf(retry -> topics.find(retry) == null);
        return retries;
    }

    private @Nullable TopicConfig only(String topic) {
        TopicConfig before = topics.delete(topic);
        if (before != null) {
            store.beginAnew(topic);
        }
        try {
            store.deleteQueues(topic, () -> {
                gone.accept(topic);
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
     * Deletes a group, its offsets in all topics and its retries. Its dead letters stay: they are for people.
     *
     * @return as it was; null when there was none
     * @throws RequestFailed 1 when not all of it could be deleted
     */
    @Nullable
    GroupConfig group(String group) {
        GroupConfig before = groups.delete(group);
        try {
            offsets.deleteGroup(group);
        } catch (UncheckedIOException failure) {
            throw unfinished("group [" + Quoted.bounded(group) + "]", failure);
        }
        statistics.forgetGroup(group);
        deleteRetries(group);
        return before;
    }

    /** With access control, a later group of the name may be another team's, so it must not get the retries. */
    @Nullable
    GroupConfig groupKeepingOffsets(String group) {
        GroupConfig before = groups.delete(group);
        if (separatesUsers) {
            deleteRetries(group);
        }
        return before;
    }

    private void deleteRetries(String group) {
        String retry = Names.RETRY + group;
        topics.all().keySet().stream()
                .filter(topic -> topic.equals(retry) || topic.startsWith(retry + "+"))
                .toList()
                .forEach(this::only);
    }

    /**
     * Deletes the queues of topics that are not there any more.
     *
     * @return their names
     * @throws RequestFailed 1 when not all of them could be deleted
     */
    Set<String> leftovers() {
        Set<String> leftovers = new TreeSet<>(store.topics());
        leftovers.removeIf(topic -> topics.find(topic) != null || topics.isSystem(topic) || topic.startsWith(LIGHT));
        leftovers.forEach(this::only);
        return leftovers;
    }

    private static RequestFailed unfinished(String what, Exception failure) {
        LOG.error("deletion not finished what=[{}]", what, failure);
        return new RequestFailed(
                ResponseCode.SYSTEM_ERROR,
                what + " is deleted, but not all that belongs to it: see the broker's log, and delete it again");
    }
}
