package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.internal.BackgroundJob;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RepeatedWorkTest {
    @Test
    void onlyTheFirstOfConsecutiveFailuresIsLogged() {
        AtomicBoolean full = new AtomicBoolean();
        BackgroundJob job = new BackgroundJob("segment");
        RepeatedWork work = new RepeatedWork(job, "segment not created", () -> {
            if (full.get()) {
                throw new IOException("No space left on device");
            }
        });
        try (LogLines lines = new LogLines(RepeatedWork.class.getName())) {
            for (int period = 1; period <= 2; period++) {
                full.set(false);
                work.run();
                assertThat(BackgroundJob.failing(Stream.of(job))).isEmpty();
                full.set(true);
                work.run();
                work.run();
                assertThat(lines.of("segment not created")).hasSize(period);
                assertThat(BackgroundJob.failing(Stream.of(job)))
                        .containsExactly("segment: java.io.IOException: No space left on device");
            }
        }
    }
}
