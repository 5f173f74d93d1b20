package io.pharos.protocol.internal.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Marks an ordinary request as part of a cluster-wide change, which the broker then records in its catalog. It travels as JSON in one header field.
 *
 * @param stamp orders the changes: milliseconds since 1970, then 12 random bits, then 4 bits that count the requests of one command
 * @param catalog the id of the catalog
 * @param fields of a topic or group, those that the command sets, or null for those that the request changes; of settings, the keys.
 *     It can also have {@link #CONFIRMED} and {@link #ADDS}
 * @param groups the broker groups on which the subject is to be created or deleted. It can also have {@link #RUNNING}
 * @param required whether a group is down, so that the change must be refused if the catalog is full
 */
public record ChangeTag(
        long stamp, String catalog, Mode mode, @Nullable List<String> fields, List<String> groups, boolean required) {
    /** The header field of the request. The response has it too if the change is recorded. */
    public static final String FIELD = "pharosCatalog";

    /** The start of the name of a field that is an attribute. The other fields have Apache RocketMQ's names. */
    public static final String ATTRIBUTE = "+";

    /** In {@code fields}, before the name of a field: the operator has agreed that its change may hide or expire messages. */
    public static final String CONFIRMED = "~confirmed ";

    /** In {@code fields}, before a list of actions: the command adds only these to the rights that each group has. */
    public static final String ADDS = "~adds ";

    /** In {@code groups}, before the name of a group that the command reaches directly. */
    public static final String RUNNING = "~running ";

    public static final String READ_QUEUES = "readQueueNums";
    public static final String RETENTION = ATTRIBUTE + ReserveTime.ATTRIBUTE;

    /** The fields of a topic whose change may keep its messages longer. */
    private static final List<String> KEEPING =
            List.of(RETENTION, ATTRIBUTE + TopicHold.GROUPS_ATTRIBUTE, ATTRIBUTE + TopicHold.MAX_AGE_ATTRIBUTE);

    private static final long MAX_NOTE_LEAD_MILLIS = Duration.ofDays(365).toMillis();
    private static final int TIME_SHIFT = 16;
    private static final int COMMAND_SHIFT = 4;

    /** What a broker group that lacks the subject does. */
    public enum Mode {
        /** Nothing. */
        UPDATE,
        /** It copies the subject, which may have existed before the command. */
        ENSURE,
        /** It creates the subject, which no running group had before the command. */
        CREATE,
        /** Nothing, and the named groups are to stay without it. */
        EXCLUDE,
        /** Nothing. The request is a purge, which only the named groups repeat. */
        PURGE
    }

    /** A stamp that exceeds all those of earlier milliseconds. */
    public static long stampAt(long millis, int random) {
        return (millis << TIME_SHIFT) | ((random << COMMAND_SHIFT) & 0xFFFF);
    }

    /** The field of an attribute, or of a change of one such as {@code -name}. */
    public static String fieldOfAttribute(String name) {
        return ATTRIBUTE + name.replaceFirst("^[+-]", "");
    }

    public static long millisOf(long stamp) {
        return stamp >> TIME_SHIFT;
    }

    /** Whether a stamp is that of a later command. */
    public boolean precedes(long other) {
        return precedes(stamp, other);
    }

    /** Whether the second stamp is that of a later command. */
    public static boolean precedes(long stamp, long other) {
        return (stamp >> COMMAND_SHIFT) < (other >> COMMAND_SHIFT);
    }

    /** The time for a stamp that also exceeds the name servers' notes. Many users can write one, so an absurd note does not count. */
    public static long after(long nextMillis, LongStream noteMillis) {
        return noteMillis
                .filter(millis -> millis < nextMillis + MAX_NOTE_LEAD_MILLIS)
                .map(millis -> millis + 1)
                .reduce(nextMillis, Math::max);
    }

    /** The rest of those items that begin with a prefix, such as {@link #RUNNING}. */
    public static List<String> marked(String prefix, @Nullable List<String> items) {
        return Stream.ofNullable(items)
                .flatMap(List::stream)
                .filter(item -> item.startsWith(prefix))
                .map(item -> item.substring(prefix.length()))
                .toList();
    }

    /** The groups in such a list that the command has not reached. None if an earlier release has made the list. */
    public static List<String> absentIn(List<String> groups) {
        List<String> running = marked(RUNNING, groups);
        return groups.stream()
                .filter(group -> !running.isEmpty() && !group.startsWith(RUNNING) && !running.contains(group))
                .toList();
    }

    public Request addTo(Request request) {
        return Networks.withField(request, FIELD, new String(JsonMapper.STRICT.encode(this), UTF_8));
    }

    /** Null if the request has none. Throws {@link io.pharos.protocol.frame.RequestFailed} if it is malformed. */
    public static @Nullable ChangeTag from(ExtFields header) {
        String json = header.get(FIELD);
        return json == null ? null : JsonMapper.STRICT.decode(FIELD, UTF_8.encode(json), ChangeTag.class);
    }

    /** Whether the first stamps of a topic's fields have a change that the second lack, and that may keep its messages longer. */
    public static boolean mayKeepLonger(ToLongFunction<String> known, ToLongFunction<String> applied) {
        return KEEPING.stream().anyMatch(field -> known.applyAsLong(field) > applied.applyAsLong(field));
    }
}
