package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.route.Names;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Counts and reads dead letters. A letter is pending until it is resent or dropped. */
public final class DeadLetters {
    private static final int MAX_CAUSES = 1_000;

    /** The first word, which may be the type of an exception or an HTTP status, and the rest up to a digit or a quotation. */
    private static final Pattern KIND = Pattern.compile("(?:HTTP )?\\S+(?:(?! ['\"])\\D)*+");

    private final AdminClient client;

    public DeadLetters(AdminClient client) {
        this.client = client;
    }

    /** A group's dead letters on one broker: those not yet resent, and all that are retained. */
    public record Count(String group, String broker, long pending, long stored) {}

    /**
     * The pending dead letters with one cause.
     *
     * @param cause its beginning up to the first digit or quotation after the type of an exception, so that ids do not separate
     *     letters; it selects them as a {@link LetterFilter#cause}. Null for those without one, and beyond 1,000 causes
     */
    public record CauseCount(@Nullable String cause, long pending, Instant newest) {}

    /** Reads all selected letters. The most frequent cause comes first. */
    public Partial<List<CauseCount>> countByCause(String group, LetterFilter filter) {
        Map<String, CauseCount> counts = new HashMap<>();
        List<Outcome> failures = export(group, filter, letter -> {
            String kind = kindOf(letter.properties().getOrDefault(FailureCause.PROPERTY, ""));
            String key = counts.size() < MAX_CAUSES || counts.containsKey(kind) ? kind : "";
            counts.merge(
                    key,
                    new CauseCount(key.isEmpty() ? null : key, 1, letter.storeTime()),
                    (all, one) -> new CauseCount(
                            all.cause, all.pending + 1, Collections.max(List.of(all.newest, one.newest))));
        });
        return new Partial<>(
                counts.values().stream()
                        .sorted(Comparator.comparingLong(CauseCount::pending)
                                .thenComparing(CauseCount::newest)
                                .reversed())
                        .toList(),
                failures);
    }

    private static String kindOf(String cause) {
        Matcher kind = KIND.matcher(cause);
        return (kind.lookingAt() ? kind.group() : cause).strip();
    }

    public Partial<List<Count>> counts() {
        return Survey.of(client, Scope.ALL, DeadLetters::countsOn)
                .map(all -> all.values().stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparing(Count::group))
                        .toList());
    }

    /** The oldest dead letters of a group that have not been resent. */
    public Partial<List<StoredMessage>> list(String group, int limit) {
        return list(group, LetterFilter.ALL, limit);
    }

    /** The same for those that a filter selects. */
    public Partial<List<StoredMessage>> list(String group, LetterFilter filter, int limit) {
        OldestMessages found = new OldestMessages(limit);
        LetterFilter resolved = resolve(group, filter);
        return scan(
                        group,
                        queue -> queue.pending(resolved)
                                .limit(limit)
                                .forEach(letter -> found.offer(queue.broker(), letter)))
                .map(searched -> found.list());
    }

    /** Passes on all selected letters, one at a time and without keeping them, and returns the servers that failed. */
    public List<Outcome> export(String group, LetterFilter filter, Consumer<StoredMessage> sink) {
        List<LetterQueue> queues = new CopyOnWriteArrayList<>();
        List<Outcome> failures = scan(group, queues::add).failures();
        queues.sort(Comparator.comparing(queue -> queue.broker().name()));
        LetterFilter resolved = resolve(group, filter);
        queues.forEach(queue -> queue.pending(resolved)
                .forEach(letter -> sink.accept(StoredMessage.of(queue.broker().name(), letter))));
        return failures;
    }

    private LetterFilter resolve(String group, LetterFilter filter) {
        ResourceNames.checkGroup(group);
        return new TagChoice(client, group).resolve(filter);
    }

    private Partial<?> scan(String group, Consumer<LetterQueue> action) {
        ResourceNames.checkGroup(group);
        Survey.locate(client, Scope.ALL, "group", group, broker -> groupsOrAssumed(broker, group));
        return Survey.of(client, Scope.ALL, broker -> {
                    LetterQueue.read(broker, group).forEach(action);
                    return broker;
                })
                .map(Map::keySet);
    }

    /** The queues of a group that must exist. */
    Survey<List<LetterQueue>> queues(String group) {
        requireGroup(group);
        return Survey.of(client, Scope.ALL, broker -> LetterQueue.read(broker, group));
    }

    /** A caller that may not list the groups cannot be told of a misspelt one. */
    private static Map<String, GroupConfig> groupsOrAssumed(BrokerClient broker, String group) {
        try {
            return broker.groupsFor(group);
        } catch (AdminException refused) {
            if (!refused.isMissingRight()) {
                throw refused;
            }
            return Map.of(group, GroupConfig.of(group));
        }
    }

    /** Throws, suggesting the nearest name, if no broker has the group. */
    public void requireGroup(String group) {
        ResourceNames.checkGroup(group);
        Survey.locate(client, Scope.ALL, "group", group, broker -> broker.groupsFor(group));
    }

    /** Resends all pending dead letters at once. */
    public List<Outcome> resendAll(String group) {
        return new DeadLetterResend(client, group, false)
                .plan(LetterFilter.ALL, DeadLetterResend.UNLIMITED)
                .apply();
    }

    private static List<Count> countsOn(BrokerClient broker) {
        OffsetTable offsets = broker.offsets();
        return broker.topics().values().stream()
                .filter(topic -> topic.name().startsWith(Names.DEAD_LETTERS))
                .map(topic -> count(broker, topic.name(), broker.ranges(topic), offsets))
                .toList();
    }

    /** Counts the messages in a dead-letter topic's queues. */
    public static Count count(BrokerClient broker, String topic, List<QueueRange> queues, OffsetTable offsets) {
        long pending = 0;
        long stored = 0;
        for (int queueId = 0; queueId < queues.size(); queueId++) {
            QueueRange range = queues.get(queueId);
            pending += range.countFrom(offsets.marker(ResourceNames.RESEND_GROUP, topic, queueId, range));
            stored += range.countFrom(0);
        }
        if (stored > 0) {
            // Only the broker knows the dropped ones. The tools' group has no offset, so it is owed all.
            stored = unconsumed(broker, ResourceNames.TOOLS_GROUP, topic).orElse(stored);
            pending = pending == 0
                    ? 0
                    : unconsumed(broker, ResourceNames.RESEND_GROUP, topic).orElse(pending);
        }
        return new Count(topic.substring(Names.DEAD_LETTERS.length()), broker.name(), pending, stored);
    }

    private static Optional<Long> unconsumed(BrokerClient broker, String group, String topic) {
        return broker.lag(group, topic)
                .map(queues ->
                        queues.stream().mapToLong(GetGroupLag.Queue::unconsumed).sum());
    }
}
