package io.pharos.broker.client.filter;

import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;

/** The filter operators, with the null handling and type conversions of Apache RocketMQ 5.5.0. */
final class Operators {
    /** Apache RocketMQ orders a boolean and a number as "less", whichever comes first. */
    private static final int INCOMPARABLE = -1;

    private Operators() {}

    static Expression and(List<Expression> terms) {
        return shortCircuit(terms, false);
    }

    static Expression or(List<Expression> terms) {
        return shortCircuit(terms, true);
    }

    private static Expression shortCircuit(List<Expression> terms, Boolean decisive) {
        Expression[] all = terms.toArray(Expression[]::new);
        return properties -> {
            boolean unknown = false;
            for (Expression term : all) {
                Object value = term.evaluate(properties);
                if (decisive.equals(value)) {
                    return decisive;
                }
                unknown |= value == null;
            }
            return unknown ? null : !decisive;
        };
    }

    static Expression not(Expression condition) {
        return properties -> condition.evaluate(properties) instanceof Boolean value ? !value : null;
    }

    /** Properties are strings, so the negative of a property is unknown. */
    static Expression negate(Expression operand) {
        return properties -> {
            Object value = operand.evaluate(properties);
            if (value instanceof Integer number) {
                return -number;
            }
            if (value instanceof Long number) {
                return -number;
            }
            return value instanceof Double number ? -number : null;
        };
    }

    /** Unlike in SQL, two nulls are equal, and a value differs from a null on its right. */
    static Expression equal(Expression left, Expression right) {
        return properties -> {
            Object a = left.evaluate(properties);
            Object b = right.evaluate(properties);
            if (a == null) {
                return b == null ? Boolean.TRUE : null;
            }
            return b != null && ((a instanceof String && b instanceof String) ? a.equals(b) : compare(a, b) == 0);
        };
    }

    static Expression order(Expression left, Expression right, IntPredicate accepts) {
        return properties -> {
            Object a = left.evaluate(properties);
            Object b = a == null ? null : right.evaluate(properties);
            return (a == null || b == null) ? null : accepts.test(compare(a, b));
        };
    }

    static Expression between(Expression operand, Expression low, Expression high) {
        return properties -> {
            Object value = operand.evaluate(properties);
            if (value == null) {
                return null;
            }
            Object min = low.evaluate(properties);
            if (min != null && compare(value, min) < 0) {
                return false;
            }
            Object max = high.evaluate(properties);
            if (max != null && compare(value, max) > 0) {
                return false;
            }
            return (min == null || max == null) ? null : Boolean.TRUE;
        };
    }

    static Expression in(Expression property, Set<String> values) {
        return properties -> property.evaluate(properties) instanceof String text ? values.contains(text) : null;
    }

    /** False for a missing property or an empty pattern, even when negated. */
    static Expression search(Expression operand, String pattern, BiPredicate<String, String> test, boolean negated) {
        return properties -> !pattern.isEmpty()
                && operand.evaluate(properties) instanceof String text
                && test.test(text, pattern) != negated;
    }

    /** A string converts to the type of the other side. Two strings compare as doubles. */
    static int compare(Object left, Object right) {
        if (left instanceof Boolean && right instanceof String) {
            throw new IllegalArgumentException("a string converts to a boolean only on the left");
        }
        Object a = left instanceof String text ? convert(text, right) : left;
        Object b = right instanceof String text ? convert(text, left) : right;
        if (a instanceof Number x && b instanceof Number y) {
            return (x instanceof Double || y instanceof Double)
                    ? Double.compare(x.doubleValue(), y.doubleValue())
                    : Long.compare(x.longValue(), y.longValue());
        }
        return (a instanceof Boolean x && b instanceof Boolean y) ? x.compareTo(y) : INCOMPARABLE;
    }

    private static Object convert(String text, Object like) {
        if (like instanceof Integer) {
            return Integer.valueOf(text);
        }
        if (like instanceof Long) {
            return Long.valueOf(text);
        }
        return like instanceof Boolean ? Boolean.valueOf(text) : Double.valueOf(text);
    }
}
