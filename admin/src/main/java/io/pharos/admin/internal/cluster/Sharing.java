package io.pharos.admin.internal.cluster;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.route.TopicConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How the brokers record a cluster-wide change in their catalogs.
 *
 * @param kinds the requests of other kinds only prepare one broker for the change
 * @param fields see {@link ChangeTag}
 * @param without the running groups that must get the subject only from the command itself
 * @param subject the name that a group which was away must not serve before it has the change; null for none
 */
public record Sharing(
        Set<CatalogKind> kinds,
        ChangeTag.Mode mode,
        @Nullable List<String> fields,
        Set<String> without,
        @Nullable String subject) {
    /** An update or a deletion, wherever the subject exists. */
    public static Sharing of(CatalogKind... kinds) {
        return new Sharing(Set.of(kinds), ChangeTag.Mode.UPDATE, null, Set.of(), null);
    }

    /** The change of one attribute of a consumer group. */
    public static Sharing ofGroupAttribute(String group, String name) {
        return of(CatalogKind.GROUP).about(group).setting(List.of(ChangeTag.ATTRIBUTE + name));
    }

    /**
     * The creation of a topic. A group is left out if the command must first check its protection, or give it consumer offsets.
     *
     * @param tables the topics of each running group
     */
    public static Sharing ofNewTopic(
            String topic, Map<BrokerClient, Map<String, TopicConfig>> tables, Predicate<BrokerClient> isServing) {
        boolean isNew = tables.values().stream().noneMatch(topics -> topics.containsKey(topic));
        boolean anyServes = tables.keySet().stream().anyMatch(isServing);
        Set<String> without = tables.entrySet().stream()
                .filter(table -> isNew
                        ? anyServes && !isServing.test(table.getKey())
                        : !table.getValue().containsKey(topic))
                .map(table -> table.getKey().name())
                .collect(Collectors.toSet());
        return new Sharing(
                Set.of(CatalogKind.TOPIC),
                isNew ? ChangeTag.Mode.CREATE : ChangeTag.Mode.ENSURE,
                isNew ? null : List.of(),
                without,
                null);
    }

    public Sharing about(String name) {
        return new Sharing(kinds, mode, fields, without, name);
    }

    public Sharing in(ChangeTag.Mode other) {
        return new Sharing(kinds, other, fields, without, subject);
    }

    public Sharing setting(Collection<String> names) {
        return new Sharing(kinds, mode, List.copyOf(names), without, subject);
    }
}
