package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RepeatedWorkTest {
    @Test
    void onlyTheFirstOfConsecutiveFailuresIsLogged() {
        AtomicBoolean full = new AtomicBoolean();
        RepeatedWork work = new RepeatedWork("segment not created", () -> {
            if (full.get()) {
                throw new IOException("No space left on device");
            }
        });
        try (LogLines lines = new LogLines(RepeatedWork.class.getName())) {
            for (int period = 1; period <= 2; period++) {
                full.set(false);
                work.run();
                full.set(true);
                work.run();
                work.run();
                assertThat(lines.of("segment not created")).hasSize(period);
            }
        }
    }
}
