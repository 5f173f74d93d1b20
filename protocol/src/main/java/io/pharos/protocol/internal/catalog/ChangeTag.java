package io.pharos.protocol.internal.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.internal.network.Networks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Marks an ordinary request as part of a cluster-wide change, which the broker then records in its catalog. It travels as JSON in one header field.
 *
 * @param stamp orders the changes: milliseconds since 1970, then 12 random bits, then 4 bits that count the requests of one command
 * @param catalog the id of the catalog
 * @param fields of a topic or group, those that the command sets, or null for those that the request changes; of settings, the keys
 * @param groups the broker groups on which the subject is to be created or deleted
 * @param required whether a group is down, so that the change must be refused if the catalog is full
 */
public record ChangeTag(
        long stamp, String catalog, Mode mode, @Nullable List<String> fields, List<String> groups, boolean required) {
    /** The header field of the request. The response has it too if the change is recorded. */
    public static final String FIELD = "pharosCatalog";

    /** The start of the name of a field that is an attribute. The other fields have Apache RocketMQ's names. */
    public static final String ATTRIBUTE = "+";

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
        return (stamp >> COMMAND_SHIFT) < (other >> COMMAND_SHIFT);
    }

    public Request addTo(Request request) {
        return Networks.withField(request, FIELD, new String(JsonMapper.STRICT.encode(this), UTF_8));
    }

    /** Null if the request has none. Throws {@link io.pharos.protocol.frame.RequestFailed} if it is malformed. */
    public static @Nullable ChangeTag from(ExtFields header) {
        String json = header.get(FIELD);
        return json == null ? null : JsonMapper.STRICT.decode(FIELD, UTF_8.encode(json), ChangeTag.class);
    }
}
