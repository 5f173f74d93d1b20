package io.pharos.broker.state.topic;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.core.table.TableFile;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.protocol.broker.AttributeChanges;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.declaration.TopicRecord;
import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The topics of the broker. A change is durable before its method returns. It is a commit log record, and the file is a
 * snapshot. Thread-safe.
 *
 * <p>The file is Apache RocketMQ's {@code topics.json}. Each kind of broker reads the other's file, and fields that
 * only a newer broker understands are preserved.
 */
public final class Topics {

    /** The maximum number of queues in a topic. */
    public static final int MOST_QUEUES = 65_535;

    private static final int READ_WRITE = Permission.READ | Permission.WRITE;
    private static final int ALL_RIGHTS = READ_WRITE | Permission.INHERIT | Permission.PRIORITY;
    private static final Set<String> FILTERS = Set.of("SINGLE_TAG", "MULTI_TAG");

    private final TopicSettings settings;
    private final TableQuota quota;

    private final ExtensionPoint<TopicCheck> checks = new ExtensionPoint<>(TopicCheck.class);
    private final ExtensionPoint<TopicAttribute> attributes = new ExtensionPoint<>(TopicAttribute.class);
    private final ExtensionPoint<TopicDefaults> defaults = new ExtensionPoint<>(TopicDefaults.class);
    private final Clock clock;
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private final Object writeLock = new Object();

    /** When topics lost their write permission, in monotonic nanoseconds. */
    private final Map<String, Long> readOnlySince = new ConcurrentHashMap<>();

    private final Set<String> awaitedDeletions = ConcurrentHashMap.newKeySet();
    private volatile boolean autoCreate;
    private volatile boolean protectsClientTopics = true;
    private final ChangeLog log;
    private final TopicState state;

    private Topics(
            TopicSettings settings,
            TableFile file,
            Clock clock,
            TableQuota quota,
            StateLog stateLog,
            ObjLongConsumer<String> deleted) {
        this.quota = quota;
        this.settings = settings;
        this.autoCreate = settings.autoCreate();
        state = new TopicState(file, clock, this::addSystemTopics, this::changed, deleted);
        log = stateLog.changesOf(state);
        quota.countBy(() -> state.table().topics().size(), state::weight);
        this.clock = clock;
    }

    /**
     * A change to a topic.
     *
     * @param before null if the topic is new
     * @param after null if the topic was deleted
     */
    public record Change(
            @Nullable TopicConfig before, @Nullable TopicConfig after) implements TopicCheck.Change {}

    /**
     * Loads the table and adds the system topics.
     *
     * @param log stores the changes
     * @param deleted is called with the name and the record's offset when a deletion is applied
     * @throws IOException if files exist but none is readable, so that topics are never lost silently
     */
    public static Topics open(
            Path path,
            TopicSettings settings,
            FileOps files,
            Clock clock,
            TableQuota quota,
            StateLog log,
            ObjLongConsumer<String> deleted)
            throws IOException {
        TableFile file = new TableFile(path, TopicTable::decode, files);
        Optional<byte[]> content = file.load("to start without topics");
        Topics topics = new Topics(settings, file, clock, quota, log, deleted);
        if (content.isPresent()) {
            topics.state.load(TopicTable.decode(ByteBuffer.wrap(content.get())));
        }
        topics.addSystemTopics();
        return topics;
    }

    /** The table as replicated state. */
    public StateComponent component() {
        return state;
    }

    /** Replaces the table with that of an Apache RocketMQ master. */
    public void adopt(TopicTable table) throws IOException {
        state.replace(table);
    }

    /** System topics follow each replica's own settings, so they are not replicated. */
    private void addSystemTopics() throws IOException {
        Map<String, TopicConfig> changed = new TreeMap<>();
        TopicConfig template = find(SystemTopics.TEMPLATE);
        if (template != null) {
            changed.put(SystemTopics.TEMPLATE, template);
        }
        for (TopicConfig topic : SystemTopics.of(settings)) {
            // The settings may have changed since the table was written.
            TopicConfig known = SystemTopics.isConfigured(topic.name(), settings) ? null : find(topic.name());
            boolean fits = known != null && known.writeQueues() >= topic.writeQueues();
            changed.put(topic.name(), fits ? known : topic);
        }
        // A template from an earlier run must follow the current setting of automatic creation.
        changed.computeIfPresent(SystemTopics.TEMPLATE, (name, topic) -> inherited(topic, autoCreate));
        changed.values().removeIf(topic -> topic.equals(find(topic.name())));
        if (!changed.isEmpty()) {
            state.writeThrough(changed, List.of());
        }
    }

    /**
     * Sets whether a message to an unknown topic creates it.
     *
     * @throws RequestFailed with code 1 if the template topic could not be stored; nothing has changed then
     */
    public void autoCreate(boolean on) {
        synchronized (writeLock) {
            TopicConfig known = find(SystemTopics.TEMPLATE);
            TopicConfig template = known == null && on
                    ? SystemTopics.topic(SystemTopics.TEMPLATE, settings.defaultQueues(), READ_WRITE)
                    : known;
            if (template == null || inherited(template, on).equals(known)) {
                autoCreate = on;
                return;
            }
            Map<String, TopicConfig> changed = Map.of(SystemTopics.TEMPLATE, inherited(template, on));
            store("topic[" + SystemTopics.TEMPLATE + "]", changed, () -> state.writeThrough(changed, List.of()));
            autoCreate = on;
        }
    }

    private static TopicConfig inherited(TopicConfig topic, boolean inherits) {
        int rest = topic.permission() & ~Permission.INHERIT;
        return topic.withPermission(inherits ? rest | Permission.INHERIT : rest);
    }

    /** Adds a listener that receives the name of each created, changed or deleted topic once the change is on disk. */
    public void onChange(Consumer<String> listener) {
        listeners.add(listener);
    }

    /** Returns a topic, or null if it does not exist. */
    public @Nullable TopicConfig find(String topic) {
        return state.find(topic);
    }

    /** The number of a topic's write queues, at least 1; 0 if the topic does not exist. */
    public int writeQueues(String topic) {
        TopicConfig known = find(topic);
        return known == null ? 0 : Math.max(1, known.writeQueues());
    }

    /** Whether a topic lost its write permission less than {@code period} ago, since the broker started. */
    public boolean becameReadOnlyWithin(String topic, Duration period) {
        Long since = readOnlySince.get(topic);
        return since != null && clock.monotonicNanos() - since < period.toNanos();
    }

    /** All topics by name; unmodifiable. */
    public Map<String, TopicConfig> all() {
        return state.table().topics();
    }

    /** The whole table, as one immutable value; its version grows with each change. */
    public TopicTable table() {
        return state.table();
    }

    /** The names of the system topics. */
    public Set<String> systemTopics() {
        Set<String> names = new TreeSet<>();
        SystemTopics.of(settings).forEach(topic -> names.add(topic.name()));
        all().keySet().stream().filter(SystemTopics::isSystem).forEach(names::add);
        return names;
    }

    /** Sets whether the system topics that clients write are {@linkplain #isProtected protected} too. */
    public void protectClientTopics(boolean on) {
        protectsClientTopics = on;
    }

    /** Whether no request may create, change or delete a topic. */
    public boolean isProtected(String topic) {
        return isSystem(topic) && (protectsClientTopics || !SystemTopicNames.isOfClients(topic));
    }

    /** Whether a topic is a system topic. */
    public boolean isSystem(String topic) {
        return SystemTopics.isSystem(topic)
                || topic.equals(settings.cluster())
                || topic.equals(settings.broker())
                || topic.equals(settings.cluster() + "_REPLY_TOPIC");
    }

    /** Whether topics may be created from a template. Never blocks. */
    public boolean mayCreate(String template) {
        TopicConfig from = find(template.isEmpty() ? SystemTopics.TEMPLATE : template);
        return autoCreate && from != null && (from.permission() & Permission.INHERIT) != 0;
    }

    /** Whether clients may not send to a topic. */
    public boolean isForbidden(String topic) {
        return SystemTopics.isForbidden(topic);
    }

    /**
     * Creates a topic for its first message. The rules are those of Apache RocketMQ's {@code TopicConfigManager},
     * except that no template works while automatic creation is off.
     *
     * @param template the topic whose settings the new one inherits
     * @param queues the maximum number of queues
     * @throws RequestFailed with code 17 if the topic may not be created
     */
    public TopicConfig createForSend(String topic, String template, int queues) {
        return create(topic, () -> {
            TopicConfig from = find(template.isEmpty() ? SystemTopics.TEMPLATE : template);
            if (!autoCreate || from == null || (from.permission() & Permission.INHERIT) == 0) {
                throw new RequestFailed(
                        ResponseCode.TOPIC_NOT_EXIST,
                        "topic[" + Quoted.bounded(topic) + "] not exist, apply first please! "
                                + (autoCreate
                                        ? "The template[" + Quoted.bounded(template) + "] creates none."
                                        : "autoCreateTopicEnable is false on this broker."));
            }
            int count = Math.max(1, Math.min(queues, from.writeQueues()));
            return new TopicConfig(
                    topic,
                    count,
                    count,
                    from.permission() & ~Permission.INHERIT,
                    0,
                    false,
                    from.filterType(),
                    Map.of());
        });
    }

    /** Returns a group's retry or dead letter topic. Creates it if needed, even if automatic creation is off. */
    public TopicConfig createForRetry(String topic, int queues) {
        if (find(topic) == null) {
            createForRetries(Map.of(topic, queues));
        }
        return Objects.requireNonNullElseGet(find(topic), () -> forRetries(topic, queues));
    }

    /**
     * Creates retry or dead letter topics in one write. Existing topics are not changed.
     *
     * @param queues the number of queues, by topic
     * @throws RequestFailed with code 1 if they could not be stored, or 14 unless the log accepts records; nothing has changed then
     */
    public void createForRetries(Map<String, Integer> queues) {
        synchronized (writeLock) {
            Map<String, TopicConfig> created = new TreeMap<>();
            queues.forEach((topic, count) -> {
                if (find(topic) == null) {
                    created.put(topic, forRetries(topic, count));
                }
            });
            if (!created.isEmpty()) {
                store(created.size() + " topics for retries", created);
            }
        }
    }

    /**
     * A group loaded from a file was not validated, and one topic with too many queues makes name servers reject all.
     */
    private static TopicConfig forRetries(String topic, int queues) {
        return SystemTopics.topic(topic, Math.max(1, Math.min(queues, MOST_QUEUES)), READ_WRITE);
    }

    private interface TopicFactory {
        TopicConfig create();
    }

    private TopicConfig create(String topic, TopicFactory factory) {
        TopicConfig known = find(topic);
        if (known != null) {
            return known;
        }
        // Runs before the lock, which is held during disk writes, so that a rejected caller does not wait for them.
        TopicConfig created = withDefaults(factory.create());
        synchronized (writeLock) {
            TopicConfig meanwhile = find(topic);
            if (meanwhile != null) {
                return meanwhile;
            }
            store("topic[" + Quoted.bounded(topic) + "]", Map.of(topic, created));
        }
        return created;
    }

    private TopicConfig withDefaults(TopicConfig created) {
        TopicConfig topic = created;
        for (TopicDefaults feature : defaults.all()) {
            topic = feature.apply(topic);
        }
        return topic;
    }

    /**
     * Creates a topic or changes it.
     *
     * @param topic as in {@link #putAll}
     * @throws RequestFailed as {@link #putAll}
     */
    public void put(TopicConfig topic) {
        putAll(List.of(topic));
    }

    /**
     * Creates or changes topics atomically.
     *
     * @param wanted the topics, whose attributes are changes; see {@link AttributeChanges}
     * @return the changes; a topic that already had the requested settings is omitted
     * @throws RequestFailed with code 29 for an invalid topic, or 1 if the change could not be stored; nothing has
     *     changed then
     */
    public List<Change> putAll(List<TopicConfig> wanted) {
        return putAll(wanted, changes -> {});
    }

    /**
     * As {@link #putAll(List)}, with a check of the changes before they are stored.
     *
     * @param approval throws to refuse them all
     */
    public List<Change> putAll(List<TopicConfig> wanted, Consumer<List<Change>> approval) {
        wanted.forEach(this::check);
        List<Change> changes = new ArrayList<>();
        synchronized (writeLock) {
            Map<String, TopicConfig> changed = new TreeMap<>();
            for (TopicConfig topic : wanted) {
                TopicConfig before = changed.getOrDefault(topic.name(), find(topic.name()));
                TopicConfig after = topic.withAttributes(TopicAttributes.apply(
                        topic, before == null ? Map.of() : before.attributes(), attributes.all()));
                after = before == null ? withDefaults(after) : after;
                if (!after.equals(before)) {
                    changed.put(topic.name(), after);
                    changes.add(new Change(before, after));
                }
            }
            if (changes.isEmpty()) {
                log.requireSettled();
                return changes;
            }
            approval.accept(changes);
            checks.all().forEach(check -> check.check(changes));
            wanted.forEach(this::startGraceIfLosingWrite);
            store(wanted.size() == 1 ? "topic[" + wanted.get(0).name() + "]" : wanted.size() + " topics", changed);
        }
        return changes;
    }

    /**
     * Adds values to those that applications have declared for a topic.
     *
     * @throws RequestFailed with code 17 or 29 unless it is an existing user topic, or 1 if the change could not be stored
     */
    public void recordDeclaration(String name, TopicRecord added) {
        synchronized (writeLock) {
            TopicConfig topic = find(name);
            if (topic == null) {
                throw new RequestFailed(ResponseCode.TOPIC_NOT_EXIST, "topic[" + Quoted.bounded(name) + "] not exist");
            }
            check(topic);
            TopicRecord before = TopicRecord.of(table().others().getOrDefault(name, new TreeMap<>()));
            if (before.covers(added)) {
                log.requireSettled();
                return;
            }
            byte[] record = TopicState.record(topic, before.plus(added).toMembers());
            store("topic[" + name + "]", Map.of(), () -> log.commit(record));
        }
    }

    /** The points at which features add checks, attributes and defaults. */
    public List<ExtensionPoint<?>> extensionPoints() {
        return List.of(checks, attributes, defaults);
    }

    /** The table's entries of the runtime info. */
    public Map<String, String> runtimeInfo() {
        return TopicAttributes.runtimeInfo(attributes.all());
    }

    /** Compares with the table in force, because one request can name a topic twice. */
    private void startGraceIfLosingWrite(TopicConfig next) {
        TopicConfig current = find(next.name());
        if (current != null && (current.permission() & ~next.permission() & Permission.WRITE) != 0) {
            readOnlySince.put(next.name(), clock.monotonicNanos());
        }
    }

    /**
     * Marks topics as ordered, following the name servers. Unknown topics are ignored. Source: Apache RocketMQ's {@code
     * TopicConfigManager.updateOrderTopicConfig}, which since 5.x never clears the mark.
     *
     * @throws RequestFailed with code 1 if the change could not be stored; nothing has changed then
     */
    public void order(Set<String> names) {
        synchronized (writeLock) {
            Map<String, TopicConfig> marked = new TreeMap<>();
            for (String name : names) {
                TopicConfig topic = find(name);
                if (topic != null && !topic.order()) {
                    marked.put(name, topic.withOrder(true));
                }
            }
            if (!marked.isEmpty() && log.isWritable()) {
                store("order of topics " + Quoted.bounded(marked.keySet().toString()), marked);
            }
        }
    }

    /** Whether there is a topic of that name that is not marked as ordered. */
    public boolean isUnordered(String name) {
        TopicConfig topic = find(name);
        return topic != null && !topic.order();
    }

    private void check(TopicConfig topic) {
        String fault = Names.topicProblem(topic.name());
        if (fault == null && isProtected(topic.name())) {
            fault = "The topic[" + Quoted.bounded(topic.name()) + "] is conflict with system topic.";
        }
        if (fault == null && !(isValidQueueCount(topic.readQueues()) && isValidQueueCount(topic.writeQueues()))) {
            fault = "topic[" + topic.name() + "] has " + topic.readQueues() + " read and " + topic.writeQueues()
                    + " write queues; 0 to " + MOST_QUEUES + " are possible";
        }
        if (fault == null && (topic.permission() & ~ALL_RIGHTS) != 0) {
            fault = "topic[" + topic.name() + "] has the permission " + topic.permission()
                    + "; it is the sum of 4 to read and 2 to write";
        }
        if (fault == null && !FILTERS.contains(topic.filterType())) {
            fault = "topic[" + topic.name() + "] has the topicFilterType[" + Quoted.bounded(topic.filterType())
                    + "]; it is one of " + new TreeSet<>(FILTERS);
        }
        if (fault != null) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, fault);
        }
    }

    private static boolean isValidQueueCount(int queues) {
        return queues >= 0 && queues <= MOST_QUEUES;
    }

    /**
     * Deletes a topic.
     *
     * @return the deleted topic; null if it did not exist
     * @throws RequestFailed with code 1 if the deletion could not be stored; the topic still exists then
     */
    public @Nullable TopicConfig delete(String topic) {
        synchronized (writeLock) {
            TopicConfig before = find(topic);
            // Slaves must also delete the queues of a topic that is no longer in the table.
            store("topic[" + Quoted.bounded(topic) + "]", Map.of(), () -> writeDeletion(topic));
            return before;
        }
    }

    private void writeDeletion(String topic) throws IOException {
        awaitedDeletions.add(topic);
        try {
            write(Map.of(), List.of(topic));
        } catch (RequestFailed unconfirmed) {
            // If the record was applied in the same moment, the caller must still delete the rest.
            if (awaitedDeletions.remove(topic)) {
                throw unconfirmed;
            }
        } finally {
            awaitedDeletions.remove(topic);
        }
    }

    /**
     * Called when a deletion is applied.
     *
     * @return whether a caller of {@link #delete} still waits, and will delete the topic's queues and offsets
     */
    public boolean claimDeletion(String topic) {
        return awaitedDeletions.remove(topic);
    }

    private void changed(String topic) {
        if (find(topic) == null) {
            readOnlySince.remove(topic);
            quota.deleted(topic);
        }
        listeners.forEach(listener -> listener.accept(topic));
    }

    private void store(String subject, Map<String, TopicConfig> changed) {
        store(subject, changed, () -> write(changed, List.of()));
    }

    private void store(String subject, Map<String, TopicConfig> changed, TableFile.Writing writing) {
        List<String> added =
                changed.keySet().stream().filter(name -> find(name) == null).toList();
        quota.change(subject, "topics", all().size(), state.weight(), added, writing);
    }

    private void write(Map<String, TopicConfig> changed, List<String> deleted) throws IOException {
        log.commit(TopicState.record(changed, deleted));
    }
}
