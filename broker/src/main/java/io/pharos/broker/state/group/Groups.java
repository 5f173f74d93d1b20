package io.pharos.broker.state.group;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.core.table.TableFile;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.AttributeChanges;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.options.GroupDraft;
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
 * its method returns. It is a commit log record, and the file is a snapshot. Thread-safe.
 */
public final class Groups {
    private static final int MAX_NAME_LENGTH = 120;
    private static final int MAX_UNKNOWN_SETTINGS_LENGTH = 65_536;
    private static final String EXTRA_CHARACTERS = "%|_-";

    /** The groups of Apache RocketMQ's own tools. Source: its {@code SubscriptionGroupManager}. */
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
    private final ExtensionPoint<GroupCheck> checks = new ExtensionPoint<>(GroupCheck.class);
    private volatile boolean autoCreate;
    private final Object writeLock = new Object();
    private final GroupState state;
    private final ChangeLog log;

    private Groups(TableFile file, boolean autoCreate, Clock clock, TableQuota quota, StateLog stateLog) {
        this.quota = quota;
        this.autoCreate = autoCreate;
        state = new GroupState(file, clock);
        log = stateLog.changesOf(state);
        quota.countBy(() -> state.table().groups().size(), state::weight);
    }

    /**
     * A change to a group.
     *
     * @param before null if the group is new
     */
    public record Change(@Nullable GroupConfig before, GroupConfig after) {}

    /**
     * Loads the table and adds the groups of Apache RocketMQ's tools.
     *
     * @param autoCreate whether a group is created when a consumer uses it
     * @param log stores the changes
     * @throws IOException if files exist but none is readable, so that groups are never lost silently
     */
    public static Groups open(Path path, boolean autoCreate, FileOps files, Clock clock, TableQuota quota, StateLog log)
            throws IOException {
        TableFile file = new TableFile(path, GroupTable::decode, files);
        Optional<byte[]> content = file.load("to start without groups");
        Groups groups = new Groups(file, autoCreate, clock, quota, log);
        if (content.isPresent()) {
            groups.state.load(GroupTable.decode(ByteBuffer.wrap(content.get())));
        }
        groups.addBuiltIn();
        return groups;
    }

    /** The table as replicated state. */
    public StateComponent component() {
        return state;
    }

    /** The point at which features add checks. */
    public ExtensionPoint<?> extensionPoint() {
        return checks;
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

    /** Whether a group is one of Apache RocketMQ's system groups. */
    public boolean isSystem(String group) {
        return BUILT_IN.contains(group) || group.startsWith("CID_RMQ_SYS_");
    }

    /** Returns a group, or null if it does not exist. */
    public @Nullable GroupConfig find(String group) {
        return state.find(group);
    }

    /** Whether there is such a group. */
    public boolean contains(String group) {
        return find(group) != null;
    }

    /**
     * Creates the missing groups with default settings, in one write.
     *
     * @throws RequestFailed with code 26 if one may not be created, or 1 if they could not be stored; nothing has
     *     changed then
     */
    public void createAll(Collection<String> names) {
        synchronized (writeLock) {
            Map<String, GroupConfig> changed = new TreeMap<>();
            for (String name : names) {
                if (find(name) == null) {
                    checkCreatable(name);
                    changed.put(name, GroupConfig.of(name));
                }
            }
            String subject = changed.size() + " groups";
            GroupState.Delta delta = new GroupState.Delta(changed, Map.of(), List.of());
            if (changed.isEmpty()) {
                return;
            } else if (log.isWritable()) {
                store(subject, delta);
            } else {
                // Consumers send heartbeats to slaves too, and may reach one before the master.
                store(subject, delta, () -> {
                    state.change(delta);
                    log.changedLocally();
                });
            }
        }
    }

    /** Sets whether a group is created when a consumer uses it. */
    public void autoCreate(boolean on) {
        autoCreate = on;
    }

    /** Whether a missing group may be created on first use. */
    public boolean mayCreate(String group) {
        return autoCreate || isSystem(group);
    }

    /**
     * Checks that a group may be created on first use.
     *
     * @throws RequestFailed with code 26 if its name is invalid or automatic creation is off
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

    /** Whether the members of a group get rebalance notifications. */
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
     * Creates or changes groups atomically. Fields that this broker does not know are kept unless they are given again.
     *
     * @param wanted the groups, whose attributes are changes; see {@link AttributeChanges}
     * @return the changes; a group that already had the requested settings is omitted
     * @throws RequestFailed with code 29 for an invalid group, or 1 if the change could not be stored; nothing has
     *     changed then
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
        synchronized (writeLock) {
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
                log.requireSettled();
            } else {
                approval.accept(changes);
                checkCombinations(changes);
                checks.all().forEach(check -> changes.forEach(change -> check.check(change.before, change.after)));
                checks.all().forEach(check -> check.beforeStoring(changed.values()));
                store(
                        wanted.size() == 1 ? "group [" + wanted.get(0).name() + "]" : wanted.size() + " groups",
                        new GroupState.Delta(changed, Map.of(), List.of()));
            }
        }
        return changes;
    }

    private void checkCombinations(List<Change> changes) {
        GroupDraft draft = new GroupDraft(all(), this::isSystem);
        for (Change change : changes) {
            draft.problemOf(change.after).ifPresent(problem -> {
                throw new RequestFailed(ResponseCode.INVALID_PARAMETER, problem);
            });
            draft.put(change.after);
        }
    }

    private static void check(GroupConfig group) {
        String fault = faultOf(group.name());
        int size = group.others().values().stream().mapToInt(String::length).sum();
        if (fault == null && size > MAX_UNKNOWN_SETTINGS_LENGTH) {
            fault = "group [" + group.name() + "] has " + size + " characters of settings that this broker does not"
                    + " understand; it keeps " + MAX_UNKNOWN_SETTINGS_LENGTH + " at most";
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
     * Deletes a group and its read restrictions.
     *
     * @return the deleted group; null if it did not exist
     * @throws RequestFailed with code 1 if the deletion could not be stored; the group still exists then
     */
    public @Nullable GroupConfig delete(String group) {
        synchronized (writeLock) {
            GroupConfig before = find(group);
            // A slave may have created the group for a heartbeat.
            store("group [" + Quoted.bounded(group) + "]", new GroupState.Delta(Map.of(), Map.of(), List.of(group)));
            return before;
        }
    }

    /**
     * Sets whether a group may read a topic.
     *
     * @return whether the setting has changed
     * @throws RequestFailed with code 1 if the change could not be stored; nothing has changed then
     */
    public boolean setReadable(String group, String topic, boolean readable) {
        synchronized (writeLock) {
            if (mayRead(group, topic) == readable) {
                log.requireSettled();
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
     * Removes the read restrictions on a deleted topic, so that they do not apply to a new topic of the same name.
     *
     * @throws RequestFailed with code 1 if the change could not be stored
     */
    public void forgetTopic(String topic) {
        synchronized (writeLock) {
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

    /** Returns why a group name is invalid, or null. Source: Apache RocketMQ's {@code TopicValidator.validateGroup}. */
    public static @Nullable String faultOf(String group) {
        if (group.isBlank() || group.length() > MAX_NAME_LENGTH) {
            return "group [" + Quoted.bounded(group) + "] must have 1 to " + MAX_NAME_LENGTH + " characters";
        }
        boolean legal = group.chars()
                .allMatch(c -> (c < 128 && Character.isLetterOrDigit(c)) || EXTRA_CHARACTERS.indexOf(c) >= 0);
        return legal ? null : "group [" + Quoted.bounded(group) + "] may only have the characters a-z A-Z 0-9 % | _ -";
    }

    private void store(String subject, GroupState.Delta delta) {
        store(subject, delta, () -> log.commit(delta.encode()));
    }

    private void store(String subject, GroupState.Delta delta, TableFile.Writing writing) {
        List<String> added =
                delta.groups().keySet().stream().filter(name -> !contains(name)).toList();
        quota.change(subject, "groups", all().size(), state.weight(), added, writing);
        delta.deleted().forEach(quota::deleted);
    }
}
