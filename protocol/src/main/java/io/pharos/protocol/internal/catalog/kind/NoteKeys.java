package io.pharos.protocol.internal.catalog.kind;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** Where the name servers' key-value store has notes for a broker group that is away. A value is a time in epoch milliseconds. */
public final class NoteKeys {

    /** In {@link #earlier}: the group has missed a revocation or a removal of messages that it cannot repeat. */
    public static final String INCOMPLETE = "incomplete";

    /** In {@link #earlier}: a time, and then the keys of what differed on purpose when the group was drained, separated by spaces. */
    public static final String DRAINED = "drained";

    /** The namespace with, for each admitted group, the catalog's time before which its operator has declined removals. */
    public static final String KEPT = "PHAROS_KEPT";

    /** The namespace of the retired groups that lack a change which the catalog does not bring them. */
    public static final String UNREACHED = "PHAROS_UNREACHED";

    /** The namespace of the times that every later stamp must exceed: {@link #LATEST}, and one key for each {@link #removal}. */
    public static final String STAMPS = "PHAROS_STAMPS";

    /** In {@link #STAMPS}: the last change that a member has missed, and that has no note of its own. */
    public static final String LATEST = "latest";

    private static final String UNFINISHED = "PHAROS_UNFINISHED_";

    private NoteKeys() {}

    /** The namespace of the changes that a command has begun in a cluster, and not finished. The empty name stands for the name servers. */
    public static String unfinished(String cluster) {
        return UNFINISHED + cluster;
    }

    /** The cluster of an {@link #unfinished} namespace; empty for any other namespace. */
    public static Optional<String> clusterOfUnfinished(String namespace) {
        return namespace.startsWith(UNFINISHED)
                ? Optional.of(namespace.substring(UNFINISHED.length()))
                : Optional.empty();
    }

    /** In {@link #unfinished}: a change of a part of a subject. Its deletion has the subject's own key. */
    public static String of(CatalogKind kind, String name, List<?> part) {
        return of(kind, name) + ":" + hashOf(part);
    }

    /** A key of bounded length that shows none of its parts. */
    public static String hashOf(List<?> parts) {
        return UUID.nameUUIDFromBytes(parts.toString().getBytes(UTF_8)).toString();
    }

    /** In {@link #STAMPS}: the changes up to this time that only the group has have ended with its removal. */
    public static String removal(String brokerName) {
        return "removed:" + brokerName;
    }

    /** Empty for a value that is no time. */
    public static OptionalLong millisOf(String value) {
        return value.matches("\\d{1,18}") ? OptionalLong.of(Long.parseLong(value)) : OptionalLong.empty();
    }

    /** The namespace of the users, topics and consumer groups that the catalog has changed without a group. */
    public static String changed(String brokerName) {
        return "PHAROS_CHANGED_" + brokerName;
    }

    /** The namespace in which Pharos 1.2.0 has recorded what a group has missed. */
    public static String earlier(String brokerName) {
        return "PHAROS_MISSED_" + brokerName;
    }

    /** Every client may read the store, so a key has only a hash of a user's name. */
    public static String of(CatalogKind kind, String name) {
        boolean isHidden = kind == CatalogKind.USER || kind == CatalogKind.QUOTA;
        return kind + ":" + (isHidden ? UUID.nameUUIDFromBytes(name.getBytes(UTF_8)) : name);
    }

    /** In {@link #changed}: a broker has recorded this change. The user's own key is written earlier, so its command may have been refused. */
    public static String recorded(String user, UserChange change) {
        return of(CatalogKind.USER, user) + ":" + change;
    }

    /** The same for the change of one field. Only a later change of that field replaces it. */
    public static String recorded(String user, UserChange change, String field) {
        return recorded(user, change) + ":" + UUID.nameUUIDFromBytes((user + " " + field).getBytes(UTF_8));
    }

    /** Whether a key in {@link #earlier} stands for a deletion or a purge. */
    public static boolean isRemoval(String key) {
        return key.startsWith("DELETED_") || key.startsWith("PURGED_");
    }
}
