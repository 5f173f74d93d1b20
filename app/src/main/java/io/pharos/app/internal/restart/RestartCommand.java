package io.pharos.app.internal.restart;

import io.pharos.admin.internal.restart.RestartStatus;
import io.pharos.admin.internal.restart.RollingRestart;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.internal.cli.ClientCommand;
import io.pharos.app.internal.cli.Table;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos restart}. */
@Command(
        name = "restart",
        description = "Restarts all servers, one at a time and without a failed send.",
        footer = "It stops at the first failure. Run it again to resume.")
public final class RestartCommand extends ClientCommand {
    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "The shell command that restarts one server. " + ShellAction.VARIABLES
                    + " Default: wait for the operator.")
    private @Nullable String command;

    @Option(names = "--dry-run", description = "Shows the order and any problems, and changes nothing.")
    private boolean dryRun;

    @Option(names = "--wait", paramLabel = "DURATION", description = "How long to wait for each step. Default: 10m.")
    private Duration wait = Duration.ofMinutes(10);

    @Option(names = "--force", description = "Also restarts servers that nothing can replace. Sends may fail.")
    private boolean force;

    @Option(
            names = "--start-over",
            description = "Begins with the first server, even if the last restart is unfinished.")
    private boolean startOver;

    @Override
    protected int run() throws InterruptedException {
        long start = admin().clock().monotonicNanos();
        RollingRestart restart = new RollingRestart(
                admin(),
                new RollingRestart.Options(ShellAction.of(command, environment()), wait, force, startOver),
                output()::line);
        RollingRestart.Plan plan = restart.plan();
        Table table = new Table("ROLE", "GROUP", "ADDRESS", "RESTARTED");
        plan.steps()
                .forEach(step -> table.row(
                        step.server().role().label(),
                        step.server().group().isEmpty() ? null : step.server().group(),
                        step.server().address(),
                        step.done() ? "yes" : "no"));
        output().table(table);
        plan.warnings().forEach(warning -> output().notice("warning: " + warning));
        plan.problems().forEach(output()::notice);
        boolean refused = !plan.problems().isEmpty() && !force;
        if (dryRun || refused) {
            if (output().isJson()) {
                output().json(Map.of("plan", plan));
            }
            return refused ? fail("nothing was restarted; fix this, or accept failed sends with --force") : DONE;
        }
        RestartStatus status;
        try {
            status = restart.run();
        } catch (AdminException failure) {
            return fail(failure.getMessage() + ". Fix the cause, and run the command again to resume");
        }
        if (output().isJson()) {
            output().json(Map.of("restart", status));
        }
        output().line("Restarted " + status.steps().size() + " servers in "
                + Duration.ofNanos(admin().clock().monotonicNanos() - start).toSeconds() + " s.");
        return DONE;
    }
}
