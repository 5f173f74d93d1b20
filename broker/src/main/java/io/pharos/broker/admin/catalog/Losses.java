package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Conflict;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells an operator what a missed change would destroy on this broker group, and what the group keeps otherwise. */
record Losses(Tables tables) {
    /** The fields of a topic whose change can hide or expire messages. */
    static final List<String> FIELDS = List.of(ChangeTag.READ_QUEUES, ChangeTag.RETENTION);

    /** {@code field} is {@link Entry#DELETED} or {@link Entry#PURGED}. */
    Conflict ofRemoval(Entry entry, String field) {
        Key key = entry.key();
        boolean isGroup = key.kind() == CatalogKind.GROUP;
        boolean isPurge = field.equals(Entry.PURGED);
        String removal = isPurge ? "purge" : "deletion";
        String content = isGroup
                ? "its offsets, its retries and its " + tables.messages(key) + " dead letters"
                : "its " + tables.messages(key) + " messages";
        return new Conflict(
                isGroup,
                key.name(),
                entry.stampOf(field),
                "the " + removal + " of " + key,
                "this broker group may have served that name since",
                !isPurge
                        ? "deletes it with " + content
                        : "removes " + (entry.purgesAll() ? "" : "the older ones of ") + content,
                "keeps " + content + ", also those from before the " + removal);
    }

    /** For some of {@link #FIELDS}. */
    Conflict ofUpdate(Entry entry, Set<String> fields, Map<String, String> local, Map<String, String> wanted) {
        List<String> changes = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        List<String> kept = new ArrayList<>();
        for (String field : fields) {
            long messages = tables.messagesLostBy(entry.key().name(), field, wanted.get(field));
            changes.add(describe(field, wanted.get(field)));
            lost.add((field.equals(ChangeTag.RETENTION) ? "expires " : "hides ") + messages + " messages");
            kept.add(describe(field, local.get(field)));
        }
        return new Conflict(
                false,
                entry.key().name(),
                fields.stream().mapToLong(entry::stampOf).max().orElse(0),
                "the change of " + entry.key() + " to " + String.join(" and ", changes),
                "nobody has agreed to lose this broker group's messages",
                String.join(" and ", lost),
                "keeps them, with " + String.join(" and ", kept));
    }

    private static String describe(String field, @Nullable String value) {
        if (field.equals(ChangeTag.READ_QUEUES)) {
            return value + " read queues";
        }
        long hours = hoursOf(value);
        return hours == ReserveTime.DEFAULT ? "the broker's retention" : "a retention of " + ReserveTime.format(hours);
    }

    static long hoursOf(@Nullable String retention) {
        return retention == null
                ? ReserveTime.DEFAULT
                : ReserveTime.parse(retention).orElse(ReserveTime.DEFAULT);
    }
}
