package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.warmup.internal.ScratchThreads;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class WarmUpTest {
    private static final long BUSY = WarmUp.BUSY_BYTES_PER_PERIOD;

    private final ManualScheduler timer = new ManualScheduler(new ManualClock());
    private final List<BooleanSupplier> runs = new CopyOnWriteArrayList<>();
    private volatile boolean isSlave = true;
    private long logEnd;
    private volatile long messagesServed;
    private final List<WarmUp.Load> loads = new CopyOnWriteArrayList<>();
    private final Semaphore mayEnd = new Semaphore(2);
    private final WarmUp warmUp = new WarmUp(timer, () -> isSlave, () -> logEnd, (load, continues) -> {
        loads.add(load);
        runs.add(continues);
        mayEnd.acquireUninterruptibly();
    });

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
        assertThat(loads).containsExactly(WarmUp.Load.TRAFFIC);
    }

    @Test
    void brokerWithFewMessagesStartsNone() {
        warmUp.brokerStarted(WarmUp.BACKLOG_BYTES - 1, () -> 0);
        warmUp.close();

        assertThat(runs).isEmpty();
    }

    @Test
    void brokerWithABacklogWarmsUpUntilItsClientsKeepItBusy() {
        warmUp.brokerStarted(WarmUp.BACKLOG_BYTES, () -> messagesServed);
        await().until(() -> !runs.isEmpty());
        assertThat(loads).containsExactly(WarmUp.Load.BACKLOG);

        messagesServed = WarmUp.BUSY_MESSAGES - 1;
        assertThat(runs.get(0).getAsBoolean()).isTrue();
        messagesServed = WarmUp.BUSY_MESSAGES;
        assertThat(runs.get(0).getAsBoolean()).isFalse();
    }

    @Test
    void warmUpOfASlaveWaitsForThatOfItsStart() {
        mayEnd.drainPermits();
        warmUp.brokerStarted(WarmUp.BACKLOG_BYTES, () -> 0);
        replicate(BUSY, BUSY, BUSY);
        await().until(() -> !runs.isEmpty());
        List<WarmUp.Load> during = List.copyOf(loads);

        mayEnd.release(2);
        await().pollInSameThread().until(() -> {
            replicate(BUSY);
            return loads.size() == 2;
        });
        assertThat(during).containsExactly(WarmUp.Load.BACKLOG);
        assertThat(loads).containsExactly(WarmUp.Load.BACKLOG, WarmUp.Load.TRAFFIC);
    }

    @ParameterizedTest
    @CsvSource({"TRAFFIC, false, 4", "TRAFFIC, true, 4", "BACKLOG, false, 300", "BACKLOG, true, 300"})
    void scratchBrokerServesItsLoadAndLeavesNoFile(WarmUp.Load load, boolean isSecured, int steps, @TempDir Path root)
            throws Exception {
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
            scratch.serve(load, () -> rounds.incrementAndGet() <= steps);
        } finally {
            log.detachAppender(lines);
        }
        assertThat(isScratch).as("the log can tell its lines from real ones").containsOnly(true);

        assertThat(rounds).hasValueGreaterThan(steps);
        assertThat(root.resolve("warm-up")).doesNotExist();
    }
}
