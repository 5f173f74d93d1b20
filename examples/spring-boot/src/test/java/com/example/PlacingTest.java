package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

class PlacingTest extends WithPharos {
    @Test
    void repeatedOrderIsStoredOnceAndShipped(@Autowired MeterRegistry meters) {
        assertThat(orders.place("order-1")).isEqualTo(orders.place("order-1"));

        await().atMost(Duration.ofMinutes(1)).until(() -> orders.shipped().contains("order-1"));
        assertThat(meters.getMeters()).anyMatch(meter -> meter.getId().getName().startsWith("pharos"));
    }
}
