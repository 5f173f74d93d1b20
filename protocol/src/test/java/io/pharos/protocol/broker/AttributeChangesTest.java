package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.RequestFailed;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AttributeChangesTest {
    private static final Map<String, Set<String>> ALLOWED = Map.of("type", Set.of("A", "B"), "policy", Set.of("C"));

    private static Map<String, String> apply(Map<String, String> current, Map<String, String> changes) {
        return AttributeChanges.apply("topic[T]", current, changes, ALLOWED);
    }

    @Test
    void keepsAttributesThatAreNotNamed() {
        assertThat(apply(Map.of("type", "A", "old", "x"), Map.of("+type", "B", "policy", "C")))
                .isEqualTo(Map.of("type", "B", "old", "x", "policy", "C"));
        assertThat(apply(Map.of("type", "A", "old", "x"), Map.of("-old", ""))).isEqualTo(Map.of("type", "A"));
        assertThat(apply(Map.of("old", "x"), Map.of())).isEqualTo(Map.of("old", "x"));
    }

    @Test
    void allowsRepeatingTheCurrentValue() {
        assertThat(apply(Map.of("old", "x"), Map.of("+old", "x"))).isEqualTo(Map.of("old", "x"));
    }

    @Test
    void rejectsInvalidChangesWithTheReason() {
        refused(
                Map.of("+old", "y"),
                "attribute[old] refused: this broker does not support it; it supports [policy, type]");
        refused(Map.of("+type", "Z"), "attribute[type] refused: it cannot be [Z] on this broker, but one of [A, B]");
        refused(Map.of("-type", ""), "attribute[type] refused: it is not set, so it cannot be removed");
        refused(Map.of("+type", "A", "type", "B"), "attribute[type] refused: it is named twice");
        assertThatThrownBy(() -> AttributeChanges.apply("group[g]", Map.of(), Map.of("a", "b"), Map.of()))
                .hasMessage("group[g]: attribute[a] refused: this broker supports none");
    }

    private static void refused(Map<String, String> changes, String refusal) {
        assertThatThrownBy(() -> apply(Map.of(), changes))
                .isInstanceOfSatisfying(
                        RequestFailed.class,
                        failure -> assertThat(failure.code()).isEqualTo(29))
                .hasMessage("topic[T]: " + refusal);
    }
}
