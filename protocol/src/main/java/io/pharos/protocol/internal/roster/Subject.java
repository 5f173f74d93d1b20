package io.pharos.protocol.internal.roster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Locale;
import java.util.UUID;

/**
 * Something that all broker groups of a cluster share, or a removal of it. For a group that misses a change, the name servers'
 * key-value store has the subject's {@link #key} in the group's {@link #namespace}. The value is a time in epoch milliseconds.
 */
public record Subject(Type type, String name) {
    /** A group that never returns must not fill the store. */
    public static final int MAX_RECORDS = 1_000;

    /** The key that stands for changes without a record, such as those beyond the limit. */
    public static final String INCOMPLETE = "incomplete";

    /** The names are stored. */
    public enum Type {
        SETTING,
        USER,
        QUOTA,
        GROUP,
        TOPIC,
        DELETED_GROUP,
        DELETED_TOPIC,
        /** Its time is that of the first message that stays. */
        PURGED_TOPIC;

        public Subject of(String name) {
            return new Subject(this, name);
        }
    }

    public static String namespace(String brokerName) {
        return "PHAROS_MISSED_" + brokerName;
    }

    /** Whether the change removes messages. */
    public boolean isRemoval() {
        return type == Type.DELETED_GROUP || type == Type.DELETED_TOPIC || type == Type.PURGED_TOPIC;
    }

    /** Every client may read the store, so a key has only a hash of a user's name. */
    public String key() {
        return type + ":"
                + (type == Type.USER || type == Type.QUOTA ? UUID.nameUUIDFromBytes(name.getBytes(UTF_8)) : name);
    }

    @Override
    public String toString() {
        return type.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + name;
    }
}
