package io.pharos.suite.internal.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Tells a test that computes from one that waits. */
final class CpuTime {
    private static final double TICKS_PER_SECOND = 100;
    private static final int FIELDS_BEFORE_TIMES = 11;

    private CpuTime() {}

    /** The CPU time of this process and of its children that have ended, or 0 on a system other than Linux. */
    static double seconds() {
        try {
            String status = Files.readString(Path.of("/proc/self/stat"));
            return Stream.of(status.substring(status.lastIndexOf(')') + 2).split(" ", -1))
                            .skip(FIELDS_BEFORE_TIMES)
                            .limit(4)
                            .mapToLong(Long::parseLong)
                            .sum()
                    / TICKS_PER_SECOND;
        } catch (IOException notLinux) {
            return 0;
        }
    }
}
