package io.pharos.broker.client.filter;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.MessageProperties;
import java.util.Locale;
import org.antlr.v4.runtime.BailErrorStrategy;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.misc.ParseCancellationException;
import org.jspecify.annotations.Nullable;

/** A compiled SQL92 filter over message properties. Immutable. */
public final class SqlFilter {
    static final int MAX_LENGTH = 65_536;
    static final int MAX_DEPTH = 128;

    private final Expression condition;
    private final @Nullable String warning;

    private SqlFilter(Expression condition, @Nullable String warning) {
        this.condition = condition;
        this.warning = warning;
    }

    /**
     * Compiles an expression.
     *
     * @throws InvalidFilterException with the position and cause of the first error
     */
    public static SqlFilter compile(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new InvalidFilterException(
                    "it has " + text.length() + " characters, the limit is " + MAX_LENGTH + "; shorten it");
        }
        SqlParser parser = new BoundedParser(text);
        SqlParser.DisjunctionContext tree;
        try {
            tree = parser.disjunction();
        } catch (ParseCancellationException syntax) {
            throw syntaxError(parser.getCurrentToken());
        }
        Token next = parser.getCurrentToken();
        if (next.getType() == Token.EOF) {
            return new SqlFilter(SqlCompiler.compile(tree), null);
        }
        // Ignoring the rest of "name LIKE 'a%'" would leave a filter that skips every message.
        boolean onlyName = next.getTokenIndex() == 1 && tree.start.getType() == SqlLexer.NAME;
        if (onlyName || next.getType() == SqlLexer.UNEXPECTED) {
            throw syntaxError(next);
        }
        return new SqlFilter(
                SqlCompiler.compile(tree),
                "the SQL92 filter ends before character " + (next.getStartIndex() + 1) + " ["
                        + Quoted.bounded(next.getText())
                        + "], and the rest has no effect; check the operators and parentheses");
    }

    /** Tests properties in the format of {@link MessageProperties}. A failed type conversion means no match. */
    public boolean matches(String properties) {
        try {
            return condition.evaluate(properties) instanceof Boolean result && result;
        } catch (IllegalArgumentException notConvertible) {
            return false;
        }
    }

    /** Describes text after the expression, which is ignored as in Apache RocketMQ; null without any. */
    public @Nullable String warning() {
        return warning;
    }

    private static InvalidFilterException syntaxError(Token at) {
        if (at.getType() == Token.EOF) {
            return SqlCompiler.error(at, "the expression is incomplete");
        }
        String hint = switch (at.getText().toUpperCase(Locale.ROOT)) {
            case "LIKE" -> "use CONTAINS, STARTSWITH or ENDSWITH";
            case "!", "=" -> "compare with = or <>";
            case "&", "|" -> "use AND and OR";
            case "'", "\"" -> "put strings between single quotes";
            default -> "a filter looks like price > 10 AND region IN ('eu', 'us')";
        };
        return SqlCompiler.error(at, "syntax error; " + hint);
    }

    /** Stops at the first error, and before nesting can overflow the stack. */
    private static final class BoundedParser extends SqlParser {
        private int depth;

        BoundedParser(String text) {
            super(new CommonTokenStream(new SqlLexer(CharStreams.fromString(text))));
            removeErrorListeners();
            setErrorHandler(new BailErrorStrategy());
        }

        @Override
        public void enterRule(ParserRuleContext context, int state, int rule) {
            if (rule == RULE_operand) {
                SqlCompiler.checkDepth(depth++, getCurrentToken());
            }
            super.enterRule(context, state, rule);
        }

        @Override
        public void exitRule() {
            if (getContext().getRuleIndex() == RULE_operand) {
                depth--;
            }
            super.exitRule();
        }
    }
}
