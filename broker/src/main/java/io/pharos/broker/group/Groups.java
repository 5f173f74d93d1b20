package io.pharos.broker.group;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.state.internal.ChangeLog;
import io.pharos.broker.state.internal.StateLog;
import io.pharos.broker.table.TableFile;
import io.pharos.broker.table.internal.TableQuota;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.broker.AttributeChanges;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Permission;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscription groups of the broker, in Apache RocketMQ's {@code subscriptionGroup.json}. A change is durable before
 * its method returns. In a broker it is a commit log record and the file is a snapshot ({@link #logTo}). Thread-safe.
 */
public final class Groups {
    private static final int MOST_CHARACTERS = 120;
    private static final int MOST_OTHERS = 65_536;
    private static final String EXTRA_CHARACTERS = "%|_-";

    /** Groups of the original's own tools. Source: its {@code SubscriptionGroupManager}. */
    private static final List<String> BUILT_IN = List.of(
            "TOOLS_CONSUMER",
            "FILTERSRV_CONSUMER",
            "SELF_TEST_C_GROUP",
            "CID_ONS-HTTP-PROXY",
            "CID_ONSAPI_PULL",
            "CID_ONSAPI_PERMISSION",
            "CID_ONSAPI_OWNER",
            "CID_RMQ_SYS_TRANS");

    private final TableQuota quota;
    private volatile boolean autoCreate;
    private final Object writing = new Object();
    private final GroupState state;
    private volatile @Nullable ChangeLog changeLog;

    private Groups(TableFile file, boolean autoCreate, Clock clock, TableQuota quota) {
        this.quota = quota;
        this.autoCreate = autoCreate;
        state = new GroupState(file, clock);
        quota.countBy(state::weight);
    }

    /**
     * What became of a group.
     *
     * @param before null when it is new
     */
    public record Change(@Nullable GroupConfig before, GroupConfig after) {}

    /**
     * Loads the table and adds the groups of the original's tools.
     *
     * @param autoCreate whether a group is created when somebody consumes with it
     * @throws IOException when there are files and none can be read: groups are not forgotten silently
     */
    public static Groups open(Path path, boolean autoCreate, FileOps files, Clock clock) throws IOException {
        return open(path, autoCreate, files, clock, TableQuota.UNLIMITED);
    }

    /** The same with a limit on the table's growth. */
    public static Groups open(Path path, boolean autoCreate, FileOps files, Clock clock, TableQuota quota)
            throws IOException {
        TableFile file = new TableFile(path, GroupTable::decode, files);
        Optional<byte[]> content = file.load("to start without groups");
        Groups groups = new Groups(file, autoCreate, clock, quota);
        if (content.isPresent()) {
            groups.state.load(GroupTable.decode(ByteBuffer.wrap(content.get())));
        }
        groups.addBuiltIn();
        return groups;
    }

    /** Stores changes as records of a state log from now on. */
    public void logTo(StateLog log) {
        log.register(state);
        changeLog = log.changesOf(state);
    }

    /** Replaces the table with that of an Apache RocketMQ master. */
    public void adopt(GroupTable table) throws IOException {
        state.replace(table);
    }

    private void addBuiltIn() throws IOException {
        Map<String, GroupConfig> added = new TreeMap<>();
        BUILT_IN.stream().filter(name -> !contains(name)).forEach(name -> added.put(name, GroupConfig.of(name)));
        if (!added.isEmpty()) {
            state.writeThrough(new GroupState.Delta(added, Map.of(), List.of()));
        }
    }

    /** Whether a group is the original's own. */
    public boolean isSystem(String group) {
        return BUILT_IN.contains(group) || group.startsWith("CID_RMQ_SYS_");
    }

    /** A group; null when there is none of that name. */
    public @Nullable GroupConfig find(String group) {
        return state.find(group);
    }

    /** Whether there is such a group. */
    public boolean contains(String group) {
        return find(group) != null;
    }

    /**
     * Creates those groups that are not there, with the defaults and in one write.
     *
     * @throws RequestFailed 26 when one may not be created, 1 when they could not be stored; nothing has changed then
     */
    public void createAll(Collection<String> names) {
        synchronized (writing) {
            Map<String, GroupConfig> changed = new TreeMap<>();
            for (String name : names) {
                if (find(name) == null) {
                    checkCreatable(name);
                    changed.put(name, GroupConfig.of(name));
                }
            }
            ChangeLog log = changeLog;
            String what = changed.size() + " groups";
            GroupState.Delta delta = new GroupState.Delta(changed, Map.of(), List.of());
            if (changed.isEmpty()) {
                return;
            } else if (log == null || log.isWritable()) {
                store(what, delta);
            } else {
                // Consumers send heartbeats to slaves too, and may reach one before the master.
                store(what, delta, () -> {
                    state.change(delta);
                    log.changedLocally();
                });
            }
        }
    }

    /** Says whether a group is created when somebody consumes with it, from now on. */
    public void autoCreate(boolean on) {
        autoCreate = on;
    }

    /** Whether a group that is not there may be created by being used. */
    public boolean mayCreate(String group) {
        return autoCreate || isSystem(group);
    }

    /**
     * Refuses a group that using it would not create.
     *
     * @throws RequestFailed 26 naming what is wrong with its name, or that nothing is created here
     */
    public void checkCreatable(String group) {
        if (!mayCreate(group)) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group [" + Quoted.bounded(group) + "] does not exist, and "
                            + "autoCreateSubscriptionGroup is false on this broker");
        }
        String fault = faultOf(group);
        if (fault != null) {
            throw new RequestFailed(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, fault);
        }
    }

    /** Whether the members of a group want to be told of each other. */
    public boolean isNotified(String group) {
        GroupConfig config = find(group);
        return config == null || config.notifyConsumerIdsChangedEnable();
    }

    /** All groups by name. */
    public Map<String, GroupConfig> all() {
        return table().groups();
    }

    /** The whole table, as one immutable value. */
    public GroupTable table() {
        return state.table();
    }

    /**
     * Creates a group or changes it.
     *
     * @param group as in {@link #putAll}
     * @throws RequestFailed as {@link #putAll}
     */
    public void put(GroupConfig group) {
        putAll(List.of(group));
    }

    /**
     * Creates groups or changes them, all or none. Members that are not understood here stay unless they are given anew.
     *
     * @param wanted their attributes are changes, see {@link AttributeChanges}
     * @return what has changed; a group that was as wanted before has not
     * @throws RequestFailed 29 naming what is wrong with one, 1 when it could not be stored; nothing has changed then
     */
    public List<Change> putAll(List<GroupConfig> wanted) {
        return putAll(wanted, changes -> {});
    }

    /**
     * As {@link #putAll(List)}, with a check of the changes before they are stored.
     *
     * @param approval throws to refuse them all
     */
    public List<Change> putAll(List<GroupConfig> wanted, Consumer<List<Change>> approval) {
        wanted.forEach(Groups::check);
        List<Change> changes = new ArrayList<>();
        synchronized (writing) {
            Map<String, GroupConfig> changed = new TreeMap<>();
            for (GroupConfig group : wanted) {
                GroupConfig before = changed.getOrDefault(group.name(), find(group.name()));
                GroupConfig after = group.following(before == null ? GroupConfig.of(group.name()) : before);
                if (!after.equals(before)) {
                    changed.put(group.name(), after);
                    changes.add(new Change(before, after));
                }
            }
            if (changes.isEmpty()) {
                requireSettled();
            } else {
                approval.accept(changes);
                store(
                        wanted.size() == 1 ? "group [" + wanted.get(0).name() + "]" : wanted.size() + " groups",
                        new GroupState.Delta(changed, Map.of(), List.of()));
            }
        }
        return changes;
    }

    private void requireSettled() {
        ChangeLog log = changeLog;
        if (log != null) {
            log.requireSettled();
        }
    }

    private static void check(GroupConfig group) {
        String fault = faultOf(group.name());
        int size = group.others().values().stream().mapToInt(String::length).sum();
        if (fault == null && size > MOST_OTHERS) {
            fault = "group [" + group.name() + "] has " + size + " characters of settings that this broker does not"
                    + " understand; it keeps " + MOST_OTHERS + " at most";
        }
        if (fault == null && (group.retryQueueNums() < 0 || group.retryQueueNums() > Topics.MOST_QUEUES)) {
            fault = "group [" + group.name() + "] has the retryQueueNums " + group.retryQueueNums() + "; 0 to "
                    + Topics.MOST_QUEUES + " are possible";
        }
        if (fault != null) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, fault);
        }
    }

    /**
     * Deletes a group and what it was forbidden.
     *
     * @return as it was; null when there is none
     * @throws RequestFailed 1 when that could not be stored; it is still there then
     */
    public @Nullable GroupConfig delete(String group) {
        synchronized (writing) {
            GroupConfig before = find(group);
            // A slave may have created the group for a heartbeat.
            if (before != null || changeLog != null || table().forbidden().containsKey(group)) {
                store(
                        "group [" + Quoted.bounded(group) + "]",
                        new GroupState.Delta(Map.of(), Map.of(), List.of(group)));
            }
            return before;
        }
    }

    /**
     * Says whether a group may read a topic from now on.
     *
     * @return whether it was another way before
     * @throws RequestFailed 1 when that could not be stored; nothing has changed then
     */
    public boolean setReadable(String group, String topic, boolean readable) {
        synchronized (writing) {
            if (mayRead(group, topic) == readable) {
                requireSettled();
                return false;
            }
            Map<String, Integer> topics = new TreeMap<>(table().forbidden().getOrDefault(group, Map.of()));
            int bits = topics.getOrDefault(topic, 0) ^ Permission.READ;
            topics.put(topic, bits);
            topics.values().removeIf(none -> none == 0);
            store(
                    "group [" + Quoted.bounded(group) + "]",
                    new GroupState.Delta(Map.of(), Map.of(group, topics), List.of()));
            return true;
        }
    }

    /**
     * Forgets who may not read a topic that was deleted: another one of its name is another topic.
     *
     * @throws RequestFailed 1 when that could not be stored
     */
    public void forgetTopic(String topic) {
        synchronized (writing) {
            Map<String, Map<String, Integer>> forbidden = new TreeMap<>();
            table().forbidden().forEach((group, topics) -> {
                if (topics.containsKey(topic)) {
                    Map<String, Integer> rest = new TreeMap<>(topics);
                    rest.remove(topic);
                    forbidden.put(group, rest);
                }
            });
            if (!forbidden.isEmpty()) {
                store("groups", new GroupState.Delta(Map.of(), forbidden, List.of()));
            }
        }
    }

    /** Whether a group may read a topic. */
    public boolean mayRead(String group, String topic) {
        Map<String, Integer> forbidden = table().forbidden().get(group);
        Integer bits = forbidden == null ? null : forbidden.get(topic);
        return bits == null || (bits & Permission.READ) == 0;
    }

    /** Why a name is no group's; null when it may be one. Source: the original's {@code TopicValidator.validateGroup}. */
    public static @Nullable String faultOf(String group) {
        if (group.isBlank() || group.length() > MOST_CHARACTERS) {
            return "group [" + Quoted.bounded(group) + "] must have 1 to " + MOST_CHARACTERS + " characters";
        }
        boolean legal = group.chars()
                .allMatch(c -> (c < 128 && Character.isLetterOrDigit(c)) || EXTRA_CHARACTERS.indexOf(c) >= 0);
        return legal ? null : "group [" + Quoted.bounded(group) + "] may only have the characters a-z A-Z 0-9 % | _ -";
    }

    private void store(String what, GroupState.Delta delta) {
        ChangeLog log = changeLog;
        store(what, delta, log == null ? () -> state.writeThrough(delta) : () -> log.commit(delta.encode()));
    }

    private void store(String what, GroupState.Delta delta, TableFile.Writing writing) {
        List<String> added =
                delta.groups().keySet().stream().filter(name -> !contains(name)).toList();
        int size = all().size();
        quota.check(what, "groups", size, state.weight(), added);
        TableFile.change(what, "groups", size, size + added.size(), writing);
    }
}
