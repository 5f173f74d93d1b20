package io.pharos.app.cluster;

import io.pharos.admin.internal.recovery.RecoveryStep;
import io.pharos.admin.internal.recovery.RecoveryStep.Kind;
import io.pharos.admin.internal.recovery.RecoverySteps;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.DestructiveCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos recover}. */
@Command(
        name = "recover",
        description = "Brings controllers and broker groups back after a loss of machines, or after a restore.",
        footer = "Start the servers first, in any order. If the command is interrupted, run it again.")
public final class RecoveryCommand extends DestructiveCommand {
    private static final Duration POLL = Duration.ofMillis(250);

    /** Running replicas get this long to report to new controllers, before one counts as absent. */
    private static final Duration REPORTING = Duration.ofSeconds(10);

    @Parameters(index = "0", arity = "0..1", paramLabel = "BROKER", description = "Only this group. Default: all.")
    private @Nullable String broker;

    @Option(
            names = "--replica",
            paramLabel = "ID",
            description = "Goes on with this replica's data, and gives up what only others have. 0 with fixed roles.")
    private @Nullable Long replica;

    @Option(names = "--dry-run", description = "Only shows the next steps.")
    private boolean dryRun;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "How long to wait for a server after each step. Default: 1m.")
    private Duration wait = Duration.ofMinutes(1);

    private final List<RecoveryStep> done = new ArrayList<>();
    private final Set<String> shown = new HashSet<>();

    @Override
    protected int run() throws IOException, InterruptedException {
        if (replica != null && (broker == null || replica < 0)) {
            throw usage("--replica needs a BROKER, and an id that 'pharos recover --dry-run' lists");
        }
        RecoverySteps recovery = new RecoverySteps(admin(), broker, replica);
        List<RecoveryStep> left = dryRun ? recovery.next() : carryOut(recovery);
        left.forEach(this::print);
        if (output().isJson()) {
            output().json(new TreeMap<>(Map.of("done", done, "next", left)));
        }
        if (left.isEmpty()) {
            // A step can take effect although its request has failed.
            output().line(shown.isEmpty() ? "Nothing needs to be recovered." : "The recovery is complete.");
        } else if (!dryRun) {
            return fail("the recovery is not complete; follow the instructions above, and run the command again");
        }
        return DONE;
    }

    /** Returns the steps that need the operator. */
    private List<RecoveryStep> carryOut(RecoverySteps recovery) throws IOException, InterruptedException {
        long since = admin().clock().monotonicNanos();
        long pendingNanos = since;
        boolean hasNewControllers = false;
        while (true) {
            List<RecoveryStep> steps = new ArrayList<>();
            boolean hasAdvanced = false;
            for (RecoveryStep step : recovery.next()) {
                RecoveryStep left = attempt(step);
                if (left == null) {
                    hasAdvanced = true;
                    hasNewControllers |= step.kind() == Kind.REBUILD_CONTROLLERS;
                    since = admin().clock().monotonicNanos();
                } else {
                    steps.add(left);
                }
            }
            Duration waited = Duration.ofNanos(admin().clock().monotonicNanos() - since);
            boolean isPending = steps.stream().anyMatch(step -> step.kind() != Kind.CHOOSE);
            long now = admin().clock().monotonicNanos();
            pendingNanos = isPending || hasAdvanced ? now : pendingNanos;
            boolean mayChange =
                    isPending || (hasNewControllers && !steps.isEmpty() && now - pendingNanos < REPORTING.toNanos());
            if (!hasAdvanced && (!mayChange || waited.compareTo(wait) >= 0)) {
                return steps;
            }
            steps.stream()
                    .filter(step -> step.kind() == Kind.WAIT && shown.add(gist(step)))
                    .forEach(step -> output().line("waiting: " + step.subject() + ": "
                            + step.text().get(0)));
            admin().poller().sleep(POLL);
        }
    }

    /** Returns null if the step has been confirmed or done now, and otherwise what holds it up. */
    private @Nullable RecoveryStep attempt(RecoveryStep step) throws IOException {
        Runnable action = step.action();
        // The effect of a step may not show at once, and is no reason to repeat it.
        if (action == null || done.stream().anyMatch(earlier -> gist(earlier).equals(gist(step)))) {
            return step;
        }
        // A retry needs no second confirmation, unless its consequences have changed.
        if (shown.add(gist(step))) {
            print(step);
            confirm("take this step for " + step.subject());
            // The cluster may have changed while the operator was reading, so the step is derived again.
            return null;
        }
        try {
            action.run();
        } catch (AdminException failure) {
            if (failure.isMissingRight() || Thread.currentThread().isInterrupted()) {
                throw failure;
            }
            return RecoveryStep.waiting(step.subject(), failure.getMessage());
        }
        done.add(step);
        return null;
    }

    /** The log of a serving master grows, which does not make a step another one. */
    private static String gist(RecoveryStep step) {
        return step.subject() + step.text().toString().replaceAll("\\d+ bytes|offset \\d+", "");
    }

    private void print(RecoveryStep step) {
        output().line(step.subject() + ":");
        if (!step.copies().isEmpty()) {
            output().table(ElectCommand.table(step.copies()));
        }
        step.text().forEach(sentence -> output().line("  " + sentence));
    }
}
