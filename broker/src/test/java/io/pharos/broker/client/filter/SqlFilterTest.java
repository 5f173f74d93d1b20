package io.pharos.broker.client.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlFilterTest {
    private static final String PROPERTIES = MessageProperties.format(Map.of("n", "5", "price", "1.5", "TAGS", "it's"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    n BETWEEN 1 AND 5 AND TAGS IN ('it''s') | true
    price > 0.0 | true
    price > 1 OR n = 5 | false
    missing > 1 OR n = 5 | true
    NOT (missing > 1) | false
    missing IS NULL | true
    n > price | true
    n = 5) AND n = 6 | true
    """)
    void evaluates(String text, boolean expected) {
        assertThat(SqlFilter.compile(text).matches(PROPERTIES)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    n > | at the end: the expression is incomplete
    n != 1 | at character 3 [!]: syntax error; compare with = or <>
    TAGS LIKE 'a%' | use CONTAINS
    TAGS = "a" | single quotes
    n = NULL | use IS NULL
    n > 'a' | only numbers and properties
    n BETWEEN 2 AND 1 | lower bound
    n > 99999999999999999999 | 64 bits
    """)
    void explainsErrors(String text, String message) {
        assertRefused(text, message);
    }

    @Test
    void limitsLengthAndEveryKindOfDepth() {
        assertThat(SqlFilter.compile("(".repeat(128) + "n = 5" + ")".repeat(128))
                        .matches(PROPERTIES))
                .isTrue();
        assertThat(SqlFilter.compile("n = 1 OR ".repeat(7_000) + "n = 5").matches(PROPERTIES))
                .isTrue();
        assertRefused("n = 5" + " ".repeat(65_532), "65537 characters, the limit is 65536");
        for (String level : List.of("(", "NOT ", "-", "+", "n = ")) {
            assertRefused(level.repeat(15_000) + "n", "deeper than 128");
        }
    }

    @Test
    void readsEndAfterTheirTimeSlice() {
        ManualClock clock = new ManualClock();
        FilteredRead filter = new SqlFilters(Runnable::run, clock).forRead("T", topic -> "n = 5");
        assertThat(filter.isOutOfTime()).isFalse();
        clock.advance(Duration.ofMillis(21));
        assertThat(filter.isOutOfTime()).isTrue();
    }

    private static void assertRefused(String text, String message) {
        assertThatThrownBy(() -> SqlFilter.compile(text))
                .isInstanceOf(InvalidFilterException.class)
                .hasMessageContaining(message);
    }
}
