package io.pharos.suite.internal.runner;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Samples the machine's CPU load. A background process only gets the time that the tests leave, so its share counts as idle. */
final class MachineLoad {
    private final OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final Optional<ProcessHandle> background;
    private long sampledNanos = System.nanoTime();
    private long backgroundNanos;

    MachineLoad(Optional<ProcessHandle> background) {
        this.background = background;
        this.backgroundNanos = backgroundNanos();
    }

    Duration sinceLastSample() {
        return Duration.ofNanos(System.nanoTime() - sampledNanos);
    }

    /** The load since the last sample, from 0 to 1. */
    double sample() {
        double available = (double) sinceLastSample().toNanos() * machine.getAvailableProcessors();
        long before = backgroundNanos;
        backgroundNanos = backgroundNanos();
        sampledNanos = System.nanoTime();
        // The sum drops when one of the processes ends.
        return machine.getCpuLoad() - Math.max(0, backgroundNanos - before) / available;
    }

    private long backgroundNanos() {
        return background.filter(ProcessHandle::isAlive).stream()
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }
}
