package io.pharos.broker.client.filter;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.MessageProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** Checks the types in a parse tree and turns it into an {@link Expression}. */
final class SqlCompiler {
    private enum Type {
        PROPERTY,
        STRING,
        NUMBER,
        BOOLEAN,
        NULL,
        NEGATION,
        CONDITION
    }

    /** An expression with its static type, the token that errors point to, and the depth of its evaluation. */
    private record Term(Type type, Token start, int depth, Expression expression) {}

    private SqlCompiler() {}

    static Expression compile(SqlParser.DisjunctionContext tree) {
        return condition(disjunction(tree));
    }

    private static Term disjunction(SqlParser.DisjunctionContext tree) {
        List<Term> terms = new ArrayList<>();
        for (SqlParser.ConjunctionContext each : tree.conjunction()) {
            terms.add(conjunction(each));
        }
        return join(terms, Operators::or);
    }

    private static Term conjunction(SqlParser.ConjunctionContext tree) {
        List<Term> terms = new ArrayList<>();
        for (SqlParser.EqualityContext each : tree.equality()) {
            terms.add(equality(each));
        }
        return join(terms, Operators::and);
    }

    private static Term join(List<Term> terms, Function<List<Expression>, Expression> operator) {
        return terms.size() == 1
                ? terms.get(0)
                : conditionOver(
                        operator.apply(
                                terms.stream().map(SqlCompiler::condition).toList()),
                        terms.toArray(Term[]::new));
    }

    private static Term equality(SqlParser.EqualityContext tree) {
        Term left = relation(tree.relation());
        for (SqlParser.EqualityTestContext test : tree.equalityTest()) {
            if (test.IS() != null) {
                left = conditionOver(
                        negatedIf(test.NOT() != null, Operators.equal(left.expression, properties -> null)), left);
                continue;
            }
            Term right = relation(test.relation());
            require(
                    left.type != Type.NULL && right.type != Type.NULL,
                    test.start,
                    "NULL cannot be compared; use IS NULL");
            require(
                    left.type != Type.BOOLEAN || (right.type != Type.STRING && right.type != Type.NUMBER),
                    right.start,
                    "a boolean cannot be compared with a string or a number");
            left = conditionOver(
                    negatedIf(test.NE() != null, Operators.equal(left.expression, right.expression)), left, right);
        }
        return left;
    }

    private static Term relation(SqlParser.RelationContext tree) {
        Term left = operand(tree.operand());
        for (SqlParser.RelationTestContext test : tree.relationTest()) {
            left = switch (test.op.getType()) {
                case SqlLexer.LT -> order(left, test, sign -> sign < 0);
                case SqlLexer.LE -> order(left, test, sign -> sign <= 0);
                case SqlLexer.GT -> order(left, test, sign -> sign > 0);
                case SqlLexer.GE -> order(left, test, sign -> sign >= 0);
                case SqlLexer.CONTAINS -> search(left, test, String::contains);
                case SqlLexer.STARTSWITH -> search(left, test, String::startsWith);
                case SqlLexer.ENDSWITH -> search(left, test, String::endsWith);
                case SqlLexer.BETWEEN -> between(left, test);
                default -> in(left, test);
            };
        }
        return left;
    }

    private static Term order(Term left, SqlParser.RelationTestContext test, IntPredicate accepts) {
        Term right = operand(test.operand(0));
        return conditionOver(Operators.order(numeric(left), numeric(right), accepts), left, right);
    }

    private static Term search(Term left, SqlParser.RelationTestContext test, BiPredicate<String, String> finds) {
        return conditionOver(
                Operators.search(left.expression, unquote(test.STRING(0)), finds, test.NOT() != null), left);
    }

    private static Term between(Term value, SqlParser.RelationTestContext test) {
        Term low = operand(test.operand(0));
        Term high = operand(test.operand(1));
        if (test.NOT() == null && low.type == Type.NUMBER && high.type == Type.NUMBER) {
            Object ascending = Operators.order(low.expression, high.expression, sign -> sign <= 0)
                    .evaluate("");
            require(Objects.equals(ascending, true), low.start, "the lower bound of BETWEEN must come first");
        }
        Expression within = Operators.between(numeric(value), numeric(low), numeric(high));
        return conditionOver(negatedIf(test.NOT() != null, within), value, low, high);
    }

    private static Term in(Term left, SqlParser.RelationTestContext test) {
        require(left.type == Type.PROPERTY, left.start, "IN needs a property name on its left");
        Set<String> values = test.STRING().stream().map(SqlCompiler::unquote).collect(Collectors.toSet());
        return conditionOver(negatedIf(test.NOT() != null, Operators.in(left.expression, values)), left);
    }

    private static Term operand(SqlParser.OperandContext tree) {
        Token token = tree.start;
        String text = token.getText();
        return switch (token.getType()) {
            case SqlLexer.OPEN -> disjunction(tree.disjunction());
            case SqlLexer.PLUS -> operand(tree.operand());
            case SqlLexer.MINUS -> {
                Term inner = operand(tree.operand());
                yield new Term(Type.NEGATION, token, inner.depth + 1, Operators.negate(inner.expression));
            }
            case SqlLexer.NOT -> {
                Term inner = operand(tree.operand());
                yield conditionOver(Operators.not(condition(inner)), inner);
            }
            case SqlLexer.NAME ->
                new Term(Type.PROPERTY, token, 0, properties -> MessageProperties.get(properties, text));
            case SqlLexer.STRING -> literal(Type.STRING, token, unquote(tree.STRING()));
            case SqlLexer.INTEGER -> literal(Type.NUMBER, token, integer(token));
            case SqlLexer.DECIMAL -> {
                double value = Double.parseDouble(text);
                require(Double.isFinite(value), token, "the number is too large for a double");
                yield literal(Type.NUMBER, token, value);
            }
            case SqlLexer.NULL -> literal(Type.NULL, token, null);
            default -> literal(Type.BOOLEAN, token, token.getType() == SqlLexer.TRUE);
        };
    }

    /** The value decides between 32 and 64 bits; the suffix L does not. */
    private static Object integer(Token token) {
        try {
            long value = Long.parseLong(token.getText().replace("L", "").replace("l", ""));
            if (value > Integer.MAX_VALUE) {
                return value;
            }
            return (int) value;
        } catch (NumberFormatException tooLarge) {
            throw error(token, "the integer does not fit into 64 bits");
        }
    }

    private static String unquote(TerminalNode string) {
        String text = string.getText();
        return text.substring(1, text.length() - 1).replace("''", "'");
    }

    private static Term literal(Type type, Token token, @Nullable Object value) {
        return new Term(type, token, 0, properties -> value);
    }

    private static Term conditionOver(Expression expression, Term... operands) {
        int depth = 1 + Stream.of(operands).mapToInt(Term::depth).max().orElseThrow();
        checkDepth(depth, operands[0].start);
        return new Term(Type.CONDITION, operands[0].start, depth, expression);
    }

    private static Expression condition(Term term) {
        Expression expression = term.expression;
        return switch (term.type) {
            case CONDITION, BOOLEAN, NULL -> expression;
            // A property is a string, and no string is true.
            case PROPERTY -> properties -> expression.evaluate(properties) == null ? null : Boolean.FALSE;
            case STRING, NUMBER, NEGATION -> throw error(term.start, "expected a condition, such as price > 10");
        };
    }

    private static Expression numeric(Term term) {
        require(
                term.type == Type.PROPERTY || term.type == Type.NUMBER || term.type == Type.NEGATION,
                term.start,
                "<, <=, >, >= and BETWEEN compare only numbers and properties");
        return term.expression;
    }

    private static Expression negatedIf(boolean negated, Expression condition) {
        return negated ? Operators.not(condition) : condition;
    }

    static void checkDepth(int depth, Token at) {
        require(
                depth <= SqlFilter.MAX_DEPTH,
                at,
                "nested deeper than " + SqlFilter.MAX_DEPTH + " levels; remove parentheses, or use IN");
    }

    private static void require(boolean valid, Token at, String problem) {
        if (!valid) {
            throw error(at, problem);
        }
    }

    static InvalidFilterException error(Token at, String problem) {
        String position = at.getType() == Token.EOF
                ? "the end"
                : "character " + (at.getStartIndex() + 1) + " [" + Quoted.bounded(at.getText()) + "]";
        return new InvalidFilterException("at " + position + ": " + problem);
    }
}
