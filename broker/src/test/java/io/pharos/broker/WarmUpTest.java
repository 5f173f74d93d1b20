package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.pharos.base.Clock;
import io.pharos.broker.admin.warmup.ScratchThreads;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class WarmUpTest {
    private static final long BUSY = WarmUp.BUSY_BYTES_PER_PERIOD;

    private final ManualScheduler timer = new ManualScheduler(new ManualClock());
    private final List<BooleanSupplier> runs = new CopyOnWriteArrayList<>();
    private volatile boolean isSlave = true;
    private long logEnd;
    private final WarmUp warmUp = new WarmUp(timer, () -> isSlave, () -> logEnd, runs::add);

    @AfterEach
    void close() {
        warmUp.close();
    }

    private void replicate(long... bytesInEachPeriod) {
        for (long bytes : bytesInEachPeriod) {
            logEnd += bytes;
            timer.advance(WarmUp.PERIOD);
        }
    }

    @Test
    void masterQuietGroupAndCatchUpStartNone() {
        replicate(100 * BUSY, BUSY - 1, BUSY, 0);
        isSlave = false;
        replicate(BUSY, BUSY, BUSY);
        warmUp.close();

        assertThat(runs).isEmpty();
    }

    @Test
    void busySlaveWarmsUpOnceAndStopsAtItsPromotion() {
        replicate(BUSY, BUSY, BUSY, BUSY);
        await().until(() -> !runs.isEmpty());
        assertThat(runs.get(0).getAsBoolean()).isTrue();

        isSlave = false;
        assertThat(runs.get(0).getAsBoolean()).isFalse();
        warmUp.close();
        assertThat(runs).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scratchBrokerServesItsLoadAndLeavesNoFile(boolean isSecured, @TempDir Path root) throws Exception {
        BrokerConfig real = BrokerConfig.reader()
                .flags(Map.of(
                        "storePathRootDir", root.toString(), "authenticationEnabled", Boolean.toString(isSecured)))
                .build();
        Files.createDirectories(real.configFolder());
        Files.createFile(Files.createDirectory(root.resolve("warm-up")).resolve("left-by-a-crash"));
        ScratchBroker scratch = new ScratchBroker(real, Clock.system());
        assertThat(root.resolve("warm-up")).doesNotExist();
        AtomicInteger rounds = new AtomicInteger();

        Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        List<Boolean> isScratch = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> lines = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("warm-up")) {
                    isScratch.add(ScratchThreads.isCurrent());
                }
            }
        };
        lines.start();
        log.addAppender(lines);
        try {
            scratch.serve(() -> rounds.incrementAndGet() <= 4);
        } finally {
            log.detachAppender(lines);
        }
        assertThat(isScratch).as("the log can tell its lines from real ones").containsOnly(true);

        assertThat(rounds).hasValueGreaterThan(4);
        assertThat(root.resolve("warm-up")).doesNotExist();
    }
}
