package io.pharos.interop.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.pharos.broker.client.filter.InvalidFilterException;
import io.pharos.broker.client.filter.SqlFilter;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.apache.rocketmq.filter.expression.BooleanExpression;
import org.apache.rocketmq.filter.expression.EvaluationContext;
import org.apache.rocketmq.filter.expression.MQFilterException;
import org.apache.rocketmq.filter.parser.SelectorParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares our filters with Apache RocketMQ 5.5.0's parser and evaluator on generated input. */
@Tag(Tags.SCALED)
class SqlFilterAgreementTest {
    private static final int EXPRESSIONS = Soak.count(10_000, 500_000);
    private static final String[] NAMES = {"a", "b", "A", "TAGS", "$x_1", "inner"};
    private static final String[] NUMBERS =
            "0 1 2 7L 10 -1 +2 -2147483648 2147483647 2147483648 9223372036854775807 1.5 2. .5 1e1 25E-1 -1.5"
                    .split(" ", -1);
    private static final String[] STRINGS = {"'x'", "'xy'", "'y'", "''", "'1'", "'it''s'", "'true'", "'\u4e2d'"};
    private static final String[] VALUES =
            "0|1|2|7|10|-1|+1|01| 1|1.5|2.0|1e1|1d|NaN|-0.0|Infinity|2147483648|9223372036854775808|x|xy|yx|it's|true|TRUE|false|\u4e2d"
                    .split("\\|", -1);
    private static final String[] NOISE =
            "(|)|,|'|;|!=|=|NOT|AND|IS|NULL|IN|LIKE|-|+|*|0L|01|0x1|1e999|9223372036854775808|/* c */|/*|-- c\n|--|a|a.b|\t|"
                    .split("\\|", -1);

    private final Random random = new Random(Soak.seed());

    private record Context(Map<String, Object> keyValues) implements EvaluationContext {
        @Override
        public Object get(String name) {
            return keyValues.get(name);
        }
    }

    @Test
    void generatedExpressionsSelectTheSameMessages() {
        int matches = 0;
        for (int i = 0; i < EXPRESSIONS; i++) {
            String text = condition(random.nextInt(4));
            // The negation tells false from unknown.
            matches += compare(text) + compare("NOT (" + text + ")");
        }
        assertThat(matches).isGreaterThan(2 * EXPRESSIONS);
    }

    @Test
    void corruptedExpressionsAreRefusedOrReadAlike() {
        int matches = 0;
        for (int i = 0; i < EXPRESSIONS; i++) {
            String[] words = condition(random.nextInt(3)).split(" ", -1);
            int at = random.nextInt(words.length);
            words[at] = pick(words[at] + " ", "") + pick(NOISE);
            // A lone name before ignored text is refused on purpose; the prefix avoids that case.
            matches += compare("TRUE AND " + String.join(" ", words));
        }
        assertThat(matches).isGreaterThan(EXPRESSIONS / 5);
    }

    /** Returns how many of ten generated messages match. */
    private int compare(String text) {
        BooleanExpression theirs;
        try {
            theirs = SelectorParser.parse(text);
        } catch (MQFilterException invalid) {
            assertThatThrownBy(() -> SqlFilter.compile(text), "%s", text).isInstanceOf(InvalidFilterException.class);
            return 0;
        }
        SqlFilter ours = assertDoesNotThrow(() -> SqlFilter.compile(text), text);
        int matches = 0;
        for (int i = 0; i < 10; i++) {
            Map<String, String> properties = new HashMap<>();
            for (String name : NAMES) {
                if (random.nextInt(4) > 0) {
                    properties.put(name, random.nextBoolean() ? pick(VALUES) : pick("0", "1", "2"));
                }
            }
            boolean expected = matches(theirs, properties);
            assertThat(ours.matches(MessageProperties.format(properties)))
                    .as("%s on %s", text, properties)
                    .isEqualTo(expected);
            matches += expected ? 1 : 0;
        }
        return matches;
    }

    private static boolean matches(BooleanExpression expression, Map<String, String> properties) {
        try {
            return expression.matches(new Context(Map.copyOf(properties)));
        } catch (Exception notConvertible) {
            return false;
        }
    }

    private String condition(int depth) {
        String not = pick(" ", " NOT ");
        return switch (random.nextInt(depth <= 0 ? 8 : 16)) {
            case 0, 1 -> operand(NAMES, depth) + pick(" < ", " <= ", ">", " >= ") + operand(NUMBERS, depth);
            case 2 -> operand(NAMES, depth) + pick(" = ", " <> ") + operand(NUMBERS, depth);
            case 3 -> operand(NAMES, depth) + pick("=", " <> ") + operand(STRINGS, depth);
            case 4 ->
                operand(NAMES, depth) + not + "between " + operand(NUMBERS, depth) + " AND " + operand(NUMBERS, depth);
            case 5 -> operand(NAMES, depth) + not + "IN ( " + pick(STRINGS) + " , " + pick(STRINGS) + " )";
            case 6 -> operand(NAMES, depth) + not + pick("CONTAINS ", "StartsWith ", "ENDSWITH ") + pick(STRINGS);
            case 7 -> operand(NAMES, depth) + " IS" + not + "NULL";
            case 8 -> operand(NAMES, depth);
            case 9 -> not + "( " + condition(depth - 1) + " )";
            case 10 -> not + condition(depth - 1) + pick("", " = TRUE", " IS NULL");
            default -> condition(depth - 1) + pick(" AND ", " or ") + condition(depth - 1);
        };
    }

    private String operand(String[] usual, int depth) {
        return switch (random.nextInt(24)) {
            case 0, 1, 2 -> pick(NAMES);
            case 3, 4 -> pick(NUMBERS);
            case 5 -> pick(STRINGS);
            case 6 -> pick("TRUE", "false", "NULL");
            case 7 -> pick("- ", "+ ") + operand(usual, depth);
            case 8 -> "( " + condition(depth - 1) + " )";
            default -> pick(usual);
        };
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
