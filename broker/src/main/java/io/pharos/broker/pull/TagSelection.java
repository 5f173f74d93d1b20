package io.pharos.broker.pull;

import io.pharos.store.TagFilter;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The messages that a member wants: by the tag hashes that consume queues hold, or by an SQL92 filter. Immutable. */
public final class TagSelection implements TagFilter {
    /** Everything. */
    public static final TagSelection ALL = new TagSelection(null);

    private final int @Nullable [] codes;

    /** What others want; null when nobody wants anything else. */
    private final @Nullable TagSelection others;

    private final Runnable passedOver;

    private final @Nullable Function<String, @Nullable String> sqlByTopic;

    private TagSelection(
            int @Nullable [] codes,
            @Nullable TagSelection others,
            Runnable passedOver,
            @Nullable Function<String, @Nullable String> sqlByTopic) {
        this.sqlByTopic = sqlByTopic;
        this.codes = codes;
        this.others = others;
        this.passedOver = passedOver;
    }

    private TagSelection(int @Nullable [] codes) {
        this(codes, null, () -> {}, null);
    }

    /** Selects by an SQL92 expression, which is compiled when it is first used. */
    public static TagSelection ofSql(String expression) {
        return ofSqlByTopic(topic -> expression);
    }

    static TagSelection ofSqlByTopic(Function<String, @Nullable String> expressions) {
        return new TagSelection(null, null, () -> {}, expressions);
    }

    /** Whether an SQL92 filter selects. All tags match then. */
    public boolean isSql() {
        return sqlByTopic != null;
    }

    @Nullable
    String sqlFor(String topic) {
        return sqlByTopic == null ? null : sqlByTopic.apply(topic);
    }

    /** The selection of hashes; of all messages when there are none. */
    public static TagSelection of(int[] codes) {
        if (codes.length == 0) {
            return ALL;
        }
        int[] sorted = codes.clone();
        Arrays.sort(sorted);
        return new TagSelection(sorted);
    }

    /** Reads {@code a || b}; nothing and {@code *} are everything. Source: the original's {@code FilterAPI}. */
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

    /** The same, which tells of each message that it does not take and others want. */
    public TagSelection beside(TagSelection wanted, Runnable missed) {
        return codes == null || wanted.isSql() ? this : new TagSelection(codes, wanted, missed, null);
    }

    /** What at least one of some takes, of which there is one at least. */
    public static TagSelection anyOf(List<TagSelection> some) {
        return some.stream().anyMatch(one -> one.codes == null)
                ? ALL
                : of(some.stream()
                        .flatMapToInt(one -> one.codes == null ? IntStream.empty() : Arrays.stream(one.codes))
                        .distinct()
                        .toArray());
    }

    /** Whether it takes everything. */
    public boolean isAll() {
        return codes == null && !isSql();
    }

    @Override
    public boolean matches(long tagsCode) {
        if (codes == null || Arrays.binarySearch(codes, (int) tagsCode) >= 0) {
            return true;
        }
        if (others != null && others.matches(tagsCode)) {
            passedOver.run();
        }
        return false;
    }
}
