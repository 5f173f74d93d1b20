package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OrderTopicFilterTest {
    @ParameterizedTest
    @ValueSource(strings = {"broker-a:abc", "broker-a", "a:4;;b:4", "a:-1", "a: 4", ":4", ";", "a:2000000000"})
    void dropsOnlyTheInvalidValue(String value) {
        assertThat(new OrderTopicFilter().valid(Map.of("bad", value, "good", "a:4;b:0;")))
                .isEqualTo(Map.of("good", "a:4;b:0;"));
    }
}
