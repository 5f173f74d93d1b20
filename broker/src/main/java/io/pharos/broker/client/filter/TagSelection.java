package io.pharos.broker.client.filter;

import io.pharos.store.TagFilter;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a member subscribes to: by the tag hashes that consume queues hold, or by an SQL92 filter.
 * Immutable.
 */
public final class TagSelection implements TagFilter {
    /** Selects all messages. */
    public static final TagSelection ALL = new TagSelection(null);

    private final int @Nullable [] codes;

    /** The selection of the other members; null if they subscribe to nothing else. */
    private final @Nullable TagSelection others;

    private final Runnable onSkipped;

    private final @Nullable Function<String, @Nullable String> sqlByTopic;

    /** The offsets that it skips whatever their messages are; null for none. */
    private final @Nullable LongPredicate skipped;

    private TagSelection(
            int @Nullable [] codes,
            @Nullable TagSelection others,
            Runnable onSkipped,
            @Nullable Function<String, @Nullable String> sqlByTopic,
            @Nullable LongPredicate skipped) {
        this.skipped = skipped;
        this.sqlByTopic = sqlByTopic;
        this.codes = codes;
        this.others = others;
        this.onSkipped = onSkipped;
    }

    private TagSelection(int @Nullable [] codes) {
        this(codes, null, () -> {}, null, null);
    }

    /** Selects by an SQL92 expression, which is compiled when it is first used. */
    public static TagSelection ofSql(String expression) {
        return ofSqlByTopic(topic -> expression);
    }

    public static TagSelection ofSqlByTopic(Function<String, @Nullable String> expressions) {
        return new TagSelection(null, null, () -> {}, expressions, null);
    }

    /** Whether an SQL92 filter selects. All tags match then. */
    public boolean isSql() {
        return sqlByTopic != null;
    }

    public @Nullable String sqlFor(String topic) {
        return sqlByTopic == null ? null : sqlByTopic.apply(topic);
    }

    /** Selects by tag hashes, or selects all messages if there are none. */
    public static TagSelection of(int[] codes) {
        if (codes.length == 0) {
            return ALL;
        }
        int[] sorted = codes.clone();
        Arrays.sort(sorted);
        return new TagSelection(sorted);
    }

    /**
     * Parses {@code a || b}. An empty expression and {@code *} select all. Source: Apache RocketMQ's {@code FilterAPI}.
     */
    public static TagSelection parse(@Nullable String expression) {
        if (expression == null || expression.isBlank() || expression.trim().equals("*")) {
            return ALL;
        }
        return of(Arrays.stream(expression.split("\\|\\|", -1))
                .map(String::trim)
                .filter(tag -> !tag.isEmpty())
                .mapToInt(String::hashCode)
                .toArray());
    }

    /** Returns the same selection, which also reports each message that it skips and {@code wanted} matches. */
    public TagSelection beside(TagSelection wanted, Runnable missed) {
        return codes == null || wanted.isSql() ? this : new TagSelection(codes, wanted, missed, null, skipped);
    }

    /** The same selection without some offsets of its queue, or with all of them for null. */
    public TagSelection skipping(@Nullable LongPredicate offsets) {
        return offsets == null && skipped == null
                ? this
                : new TagSelection(codes, others, onSkipped, sqlByTopic, offsets);
    }

    public @Nullable LongPredicate skipped() {
        return skipped;
    }

    /** Returns the union of one or more selections. */
    public static TagSelection anyOf(List<TagSelection> selections) {
        return selections.stream().anyMatch(selection -> selection.codes == null)
                ? ALL
                : of(selections.stream()
                        .flatMapToInt(selection ->
                                selection.codes == null ? IntStream.empty() : Arrays.stream(selection.codes))
                        .distinct()
                        .toArray());
    }

    /** Whether all messages are selected. */
    public boolean isAll() {
        return codes == null && !isSql();
    }

    @Override
    public boolean matches(long tagsCode) {
        if (codes == null || Arrays.binarySearch(codes, (int) tagsCode) >= 0) {
            return true;
        }
        if (others != null && others.matches(tagsCode)) {
            onSkipped.run();
        }
        return false;
    }
}
