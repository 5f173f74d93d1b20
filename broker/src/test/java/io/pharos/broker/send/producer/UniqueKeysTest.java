package io.pharos.broker.send.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UniqueKeysTest {
    private static final byte[] ADDRESS = {10, 0, 0, 9};

    @ParameterizedTest
    @CsvSource({
        "2026-03-01T00:00:00.005Z, Z, 5",
        "2026-02-28T22:00:00.005Z, +02:00, 5",
        "2026-03-31T23:59:59.999Z, Z, 2678399999",
        // The clocks were put forward on the 29th.
        "2026-03-31T21:59:59.999Z, Europe/Berlin, 2674799999",
    })
    void keyHoldsTheTimeSinceTheStartOfTheLocalMonth(Instant now, String zone, long millis) {
        ManualClock clock = new ManualClock();
        clock.jumpWallTo(now.toEpochMilli());

        String key = new UniqueKeys(clock, ZoneId.of(zone), ADDRESS).next();

        assertThat(key).hasSize(32).startsWith("0A000009").endsWith("0000");
        assertThat(HexFormat.fromHexDigitsToLong(key, 20, 28)).isEqualTo(millis);
    }
}
