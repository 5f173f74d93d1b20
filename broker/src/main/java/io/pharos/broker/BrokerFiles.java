package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.LiveSettings;
import io.pharos.broker.config.internal.ReplicationKeys;
import io.pharos.broker.delay.DelayedMessages;
import io.pharos.broker.group.Groups;
import io.pharos.broker.offset.Offsets;
import io.pharos.broker.role.internal.Role;
import io.pharos.broker.schedule.internal.WorkLoop;
import io.pharos.broker.state.internal.StateLog;
import io.pharos.broker.table.internal.TableQuota;
import io.pharos.broker.takeover.internal.TakeoverCheck;
import io.pharos.broker.topic.TopicSettings;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.store.ArrivalListener;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All that a broker keeps on the disk, in the original's folders and files.
 *
 * @param queues of the topics, as the store fills them
 * @param state not started yet, so that more components can register
 * @param scheduler runs while the broker is a master
 */
record BrokerFiles(
        MessageStore store,
        Topics topics,
        Groups groups,
        StoreQueues queues,
        Offsets offsets,
        DelayedMessages delayed,
        StateLog state,
        Role role,
        WorkLoop scheduler) {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerFiles.class);

    /** Includes the copies made while the table is written: 550,000 offsets on the default heap. */
    private static final int HEAP_OF_AN_OFFSET = 470;

    /** Includes the encoded table and the registration: 100,000 topics on the default heap, which a name server accepts. */
    private static final int HEAP_PER_TOPIC = 2_560;

    /** A group's JSON is larger than a topic's: 50,000 groups on the default heap. */
    private static final int HEAP_PER_GROUP = 5_120;

    /**
     * Opens them. The store comes first: it keeps a second broker out of the folder.
     *
     * @param live the settings in force at the start
     * @param arrivals hears of messages that may be read
     * @param delaying runs what delivers delayed messages
     * @throws IOException of one line that names what cannot be used, and the remedy
     */
    static BrokerFiles open(
            BrokerConfig config, LiveSettings live, ArrivalListener arrivals, Scheduler delaying, Clock clock)
            throws IOException {
        TakeoverCheck.run(
                config.place(BrokerKeys.STORE_PATH_ROOT_DIR),
                config.place(BrokerKeys.STORE_PATH_COMMIT_LOG),
                config.get(BrokerKeys.FORCE_STORE_TAKEOVER));
        MessageStore store = openStore(config, live, arrivals, clock);
        try {
            Path folder = config.configFolder();
            Topics topics = Topics.open(
                    folder.resolve("topics.json"),
                    topics(config, live),
                    FileOps.system(),
                    clock,
                    new TableQuota(Machine.heapBytes() / HEAP_PER_TOPIC));
            Groups groups = Groups.open(
                    folder.resolve("subscriptionGroup.json"),
                    live.autoCreateSubscriptionGroup(),
                    FileOps.system(),
                    clock,
                    new TableQuota(Machine.heapBytes() / HEAP_PER_GROUP));
            StoreQueues queues = new StoreQueues(store, topics, store.fenced().isPresent());
            Offsets offsets = Offsets.open(
                    folder.resolve("consumerOffset.json"),
                    FileOps.system(),
                    queues,
                    clock,
                    Machine.heapBytes() / HEAP_OF_AN_OFFSET);
            DelayLevels levels = StoreSetup.delays(config);
            DelayedMessages delayed = DelayedMessages.open(
                    store, levels, folder.resolve("delayOffset.json"), topics::writeQueues, clock, delaying);
            StateLog state = new StateLog(store, folder.resolve("state"), FileOps.system(), clock);
            WorkLoop scheduler = new WorkLoop(delaying, clock, state::applied);
            return new BrokerFiles(store, topics, groups, queues, offsets, delayed, state, new Role(), scheduler)
                    .logged();
        } catch (IOException | RuntimeException failure) {
            store.close();
            throw failure;
        }
    }

    private static MessageStore openStore(BrokerConfig config, LiveSettings live, ArrivalListener arrivals, Clock clock)
            throws IOException {
        StoreSettings settings = StoreSetup.of(config);
        ReadLimits limits = StoreSetup.limits(config);
        if (config.get(ReplicationKeys.CONTROLLER_MODE)) {
            return MessageStore.openUnconfirmed(
                    settings, live.retention(), limits, memoryBytes(config), clock, arrivals);
        }
        MessageStore store =
                MessageStore.open(settings, live.retention(), limits, memoryBytes(config), clock, arrivals);
        if (config.get(BrokerKeys.BROKER_ROLE).equals("SLAVE")) {
            store.log().fence("this broker is a slave; send to the master of its group");
        }
        return store;
    }

    private BrokerFiles logged() {
        topics.logTo(state, this::topicDeleted);
        groups.logTo(state);
        offsets.logTo(state, role);
        delayed.logTo(state, scheduler);
        return this;
    }

    /**
     * A master deletes the queues where it serves the request, so that the state thread does not wait for the disk. If that
     * request has timed out, the master acts like a slave.
     */
    private void topicDeleted(String topic, long offset) {
        state.topicDeleted(topic, offset);
        if (topics.claimDeletion(topic) && role.isMaster()) {
            return;
        }
        offsets.replicated().forgetTopic(topic);
        if (store.begun(topic) < offset) {
            try {
                store.deleteQueuesBefore(topic, offset);
            } catch (IOException failure) {
                LOG.error("queues of a deleted topic remain topic=[{}]", Quoted.bounded(topic), failure);
            }
        }
    }

    /** Replays the log. To be called once all components and master services are registered. */
    void recover() throws IOException {
        role.register(scheduler);
        state.start();
    }

    /** Starts a master's work. The whole log must be confirmed. */
    void becomeMaster() throws IOException {
        state.catchUp();
        delayed.settle();
        role.becomeMaster();
    }

    /**
     * Goes by changed settings from now on.
     *
     * @throws io.pharos.protocol.frame.RequestFailed when what follows from them could not be stored
     */
    void change(LiveSettings live) {
        store.retain(live.retention());
        groups.autoCreate(live.autoCreateSubscriptionGroup());
        topics.autoCreate(live.autoCreateTopicEnable());
    }

    /** What is behind the log's end by less than this is held to be in memory still. */
    static long memoryBytes(BrokerConfig config) {
        long physical = Machine.memoryBytes();
        return physical / 100 * config.get(BrokerKeys.ACCESS_MESSAGE_IN_MEMORY_MAX_RATIO);
    }

    private static TopicSettings topics(BrokerConfig config, LiveSettings live) {
        boolean traced = config.get(BrokerKeys.TRACE_TOPIC_ENABLE);
        return new TopicSettings(
                config.get(BrokerKeys.BROKER_CLUSTER_NAME),
                config.get(BrokerKeys.BROKER_NAME),
                live.autoCreateTopicEnable(),
                config.whole(BrokerKeys.DEFAULT_TOPIC_QUEUE_NUMS),
                config.get(BrokerKeys.CLUSTER_TOPIC_ENABLE),
                config.get(BrokerKeys.BROKER_TOPIC_ENABLE),
                traced ? config.get(BrokerKeys.MSG_TRACE_TOPIC_NAME) : "",
                StoreSetup.delays(config).count());
    }

    /**
     * Brings everything to the disk and lets go of the folder; whoever changes any of it has ended.
     *
     * @return what the disk did not take, a sentence each
     */
    List<String> close() {
        List<String> problems = new ArrayList<>();
        try (store) {
            offsets.maintain();
            offsets.note();
            role.becomeSlave();
            state.close();
            offsets.persist();
        } catch (IOException | UncheckedIOException failure) {
            LOG.error("snapshots not written, the next start replays the commit log", failure);
            problems.add(
                    "offsets were not stored in their file, and topics may not be; start this broker again before you hand"
                            + " its store to Apache RocketMQ: " + failure.getMessage());
        }
        if (!store.isClean()) {
            problems.add("not all messages are known to be on the disk, the next start looks for what is missing");
        }
        return problems;
    }
}
