package io.pharos.app.drain;

import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.app.cli.Times;
import io.pharos.base.Clock;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Prints a line when a blocker appears, changes or clears. */
final class ProgressLog implements ProgressView {
    private final Consumer<String> out;
    private final Clock clock;
    private final long startNanos;
    private Set<String> shown = Set.of();
    private final Set<String> subjects = new LinkedHashSet<>();

    ProgressLog(Consumer<String> out, Clock clock) {
        this.out = out;
        this.clock = clock;
        this.startNanos = clock.monotonicNanos();
    }

    @Override
    public void update(DrainStatus status) {
        String elapsed = "[" + Times.format(TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNanos() - startNanos)) + "] ";
        // While something is unchecked, a blocker that is missing has not necessarily cleared.
        if (status.blockers().stream().noneMatch(blocker -> blocker.kind() == Blocker.Kind.UNCHECKED)) {
            status.blockers().forEach(blocker -> subjects.remove(blocker.subject()));
            subjects.forEach(subject -> out.accept(elapsed + subject + ": cleared"));
            subjects.clear();
        }
        Map<String, String> estimates = new LinkedHashMap<>();
        for (Blocker blocker : status.blockers()) {
            subjects.add(blocker.subject());
            estimates.put(VerdictText.describe(blocker), VerdictText.estimate(blocker.secondsLeft()));
        }
        status.warnings().forEach(warning -> estimates.put("warning: " + warning, ""));
        estimates.forEach((line, estimate) -> {
            if (!shown.contains(line)) {
                out.accept(elapsed + line + estimate);
            }
        });
        shown = estimates.keySet();
    }
}
