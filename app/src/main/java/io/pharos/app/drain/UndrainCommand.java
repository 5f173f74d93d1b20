package io.pharos.app.drain;

import io.pharos.admin.internal.drain.Undrain;
import io.pharos.admin.internal.rpc.Partial;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pharos undrain}. */
@Command(
        name = "undrain",
        description = "Brings a drained broker up to date, and lets producers write to it again.",
        footer = "Interrupt a running drain first, or it stops the writes again.")
public final class UndrainCommand extends CatchUpCommand {
    @Parameters(paramLabel = "BROKER", description = "The broker's name or address.")
    private String broker = "";

    @Override
    protected int run() throws IOException {
        Undrain plan = Undrain.plan(members(), broker);
        if (dryRun) {
            return output().report("changes", new Partial<>(plan.steps(), List.of()), steps -> {
                steps.forEach(step -> output().line("To do on " + broker + ": " + step));
                output().line("Dry run; nothing was changed.");
            });
        }
        confirmSteps(plan.unconfirmed(), broker);
        return output().outcomes(plan.run());
    }
}
