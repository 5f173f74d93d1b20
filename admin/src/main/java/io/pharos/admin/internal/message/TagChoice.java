package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Names;
import java.util.function.Predicate;

/**
 * Decides whether a text such as {@code a || b} or {@code *} is one tag or a subscription's expression. A producer may use
 * any text as a tag, and the narrower meaning wins.
 *
 * <p>If a stored dead letter has exactly the text of {@code --tag} as its tag, only that tag is selected, with a
 * warning. {@code dlq drop} refuses an expression that would match other letters. {@code dlq resend --id A,B} names two
 * letters, unless one has the id {@code A,B}. The console and {@code PharosAdmin} follow the same rules.
 */
record TagChoice(AdminClient client, String group) {
    /** For reading and resending: an expression, unless a stored letter has that very tag. */
    LetterFilter resolve(LetterFilter filter) {
        if (!filter.mayHaveTagExpression()) {
            return filter;
        }
        if (!isStoredTag(filter)) {
            return filter.withTagExpression();
        }
        client.warn("a dead letter has the tag '" + Quoted.bounded(String.valueOf(filter.tag()))
                + "', so only that tag is selected; to select others, give one tag at a time");
        return filter;
    }

    /** A drop never takes an expression. This throws if it would otherwise ignore the letters that one selects. */
    void refuseExpression(LetterFilter filter) {
        LetterFilter resolved = resolve(filter);
        if (resolved.tagIsExpression()
                && anyQueue(queue -> queue.pending(resolved).findAny().isPresent())) {
            throw AdminException.invalid("a drop selects by one exact tag, and no dead letter has the tag '"
                    + Quoted.bounded(String.valueOf(filter.tag())) + "'; drop one tag at a time, or all letters with"
                    + " 'pharos topic purge " + Names.DEAD_LETTERS + group + "'");
        }
    }

    /** Resent letters count, so that a second run does not select more than the first. */
    private boolean isStoredTag(LetterFilter filter) {
        LetterFilter exact = new LetterFilter(null, null, null, filter.tag(), null, null);
        return anyQueue(queue -> queue.from(queue.range().min()).anyMatch(exact::matches));
    }

    private boolean anyQueue(Predicate<LetterQueue> condition) {
        return Survey.of(
                        client,
                        Scope.ALL,
                        broker -> LetterQueue.read(broker, group).stream().anyMatch(condition))
                .value()
                .containsValue(true);
    }
}
