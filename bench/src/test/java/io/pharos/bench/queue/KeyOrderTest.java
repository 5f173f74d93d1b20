package io.pharos.bench.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyOrderTest {
    @Test
    void onlyMessagesOfOneKeyMustKeepTheirOrder() {
        KeyOrder order = new KeyOrder(3, true);
        assertThat(order.keys()).containsExactly("key-0", "key-1", "key-0", "key-2");
        IntStream.of(3, 2, 1, 5).forEach(order::received);

        assertThatThrownBy(() -> order.received(0)).hasMessageContaining("key-0");
        assertThatThrownBy(() -> order.received(5)).hasMessageContaining("key-1");
    }
}
