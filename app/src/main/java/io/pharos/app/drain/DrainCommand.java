package io.pharos.app.drain;

import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainPlan;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos drain}. */
@Command(
        name = "drain",
        description = "Stops writes to a broker and waits until it is safe to stop.",
        customSynopsis = {"pharos drain [OPTIONS] BROKER", "       pharos drain status [OPTIONS] [BROKER]"},
        footer = {
            "A drain is safe to interrupt and to run again from any host.",
            "Exit code: 0 safe to stop, 1 refused or not safe at the deadline, 2 usage."
        },
        subcommands = DrainStatusCommand.class)
public final class DrainCommand extends DestructiveCommand {
    @Parameters(arity = "0..1", paramLabel = "BROKER", description = "The broker's name or address.")
    private @Nullable String broker;

    @Option(names = "--deadline", paramLabel = "DURATION", description = "How long to wait. Default: 30m.")
    private Duration deadline = Duration.ofMinutes(30);

    @Option(
            names = "--handover",
            description =
                    "Moves pending delayed messages to other brokers. They are never early, but may be late by the gap between two delay levels.")
    private boolean handover;

    @Option(names = "--dry-run", description = "Runs the check and shows what is left. Changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--force",
            description = "Starts even if a topic would have no writable broker. Does not affect the verdict.")
    private boolean force;

    @Mixin
    private VerdictOptions verdict = new VerdictOptions();

    @Override
    protected int run() throws IOException, InterruptedException {
        if (broker == null) {
            throw usage("Missing required parameter: 'BROKER'");
        }
        DrainOptions options = verdict.get(handover, force);
        Drain drain = new Drain(members().broker(broker), options);
        DrainPlan plan = drain.plan();
        plan.warnings().forEach(warning -> output().notice("warning: " + warning));
        drain.previewKeys();
        if (dryRun) {
            preview(plan, drain.inspect());
            drain.requireAllowed(plan);
            return DONE;
        }
        drain.requireAllowed(plan);
        confirm("stop writes to " + plan.broker() + " and drain it");
        output().line("Draining " + plan.broker() + " for up to " + Times.format(deadline.toSeconds())
                + ". If you interrupt this, writes stay stopped.");
        DrainStatus status;
        try (ProgressView progress =
                ProgressView.open(output(), environment(), commandLine().getOut())) {
            status = drain.run(deadline, progress::update);
        }
        if (output().isJson()) {
            output().json(status);
        } else {
            VerdictText.print(output(), status);
        }
        if (status.safeToStop()) {
            return DONE;
        }
        boolean suggestHandover =
                !handover && status.blockers().stream().anyMatch(blocker -> blocker.kind() == Blocker.Kind.DELAYED);
        return fail("the deadline has passed; run the drain again"
                + (suggestHandover ? " (--handover moves delayed messages)" : "") + ", or undo it with 'pharos undrain "
                + plan.broker() + "'");
    }

    private void preview(DrainPlan plan, DrainStatus status) {
        if (output().isJson()) {
            output().json(new TreeMap<>(Map.of("plan", plan, "status", status)));
        } else {
            output().line("Dry run; nothing was changed. A drain of " + plan.broker() + " would have to resolve:");
            VerdictText.blockers(output(), status);
        }
    }
}
