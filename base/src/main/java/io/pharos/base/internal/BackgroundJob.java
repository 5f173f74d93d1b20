package io.pharos.base.internal;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether the last run of a repeated job has failed, for metrics and {@code pharos doctor}. Thread-safe. */
public final class BackgroundJob {
    private static final int MAX_CAUSE_CHARS = 500;

    private final String name;
    private volatile @Nullable String cause;

    /** The name is shown to operators. */
    public BackgroundJob(String name) {
        this.name = name;
    }

    /** Records a failed run. Returns whether the run before it has succeeded, so that a caller can log only that one. */
    public boolean failed(Throwable failure) {
        String text = failure.toString().replaceAll("\\p{Cntrl}+", " ");
        boolean isFirst = cause == null;
        cause = text.substring(0, Math.min(text.length(), MAX_CAUSE_CHARS));
        return isFirst;
    }

    /** Records a successful run, or that the job is no longer needed. */
    public void succeeded() {
        cause = null;
    }

    /** One line for each of the jobs that fail, with its name and the cause. */
    public static List<String> failing(Stream<BackgroundJob> jobs) {
        return jobs.flatMap(job -> Stream.ofNullable(job.cause).map(cause -> job.name + ": " + cause))
                .toList();
    }
}
