package io.pharos.broker.consume.pop;

import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A pop's subscription. Tags are compared as text, because gRPC clients do not filter again. Immutable. */
final class PopFilter {
    static final PopFilter ALL = new PopFilter(TagFilter.ALL, null, 0);

    private final TagFilter tags;
    private final @Nullable String sql;
    private final int chars;

    private PopFilter(TagFilter tags, @Nullable String sql, int chars) {
        this.tags = tags;
        this.sql = sql;
        this.chars = chars;
    }

    private record ByText(TagSelection hashes, Set<String> texts) implements TagFilter, RecordFilter {
        @Override
        public boolean matches(long tagsCode) {
            return hashes.matches(tagsCode);
        }

        @Override
        public boolean accepts(MessageRecord record) {
            return texts.contains(MessageProperties.get(record.properties(), MessageProperties.TAGS));
        }

        @Override
        public boolean isOutOfTime() {
            return false;
        }
    }

    static PopFilter of(@Nullable String type, @Nullable String expression, SqlFilters filters) {
        if (expression == null || expression.isEmpty()) {
            return ALL;
        }
        if (type != null && !type.isEmpty() && !type.equals(Subscription.TAG)) {
            filters.checkSupported(type);
            return new PopFilter(TagFilter.ALL, expression, expression.length());
        }
        TagSelection hashes = TagSelection.parse(expression);
        if (hashes.isAll()) {
            return ALL;
        }
        Set<String> texts = Arrays.stream(expression.split("\\|\\|", -1))
                .map(String::trim)
                .collect(Collectors.toCollection(HashSet::new));
        return new PopFilter(new ByText(hashes, texts), null, expression.length());
    }

    /** The SQL92 expression; null for a filter by tags. */
    @Nullable
    String sql() {
        return sql;
    }

    /** Length of the expression. */
    int chars() {
        return chars;
    }

    TagFilter forRead(String topic, SqlFilters filters) {
        return sql == null ? tags : filters.forRead(topic, same -> sql);
    }
}
