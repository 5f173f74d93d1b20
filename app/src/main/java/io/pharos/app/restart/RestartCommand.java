package io.pharos.app.restart;

import io.pharos.admin.internal.restart.RestartStatus;
import io.pharos.admin.internal.restart.RollingRestart;
import io.pharos.admin.internal.restart.RollingRestart.Resume;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Table;
import java.io.IOException;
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

    @Option(
            names = "--resume",
            description = "Resumes the last restart, even if it is over 6 hours old or has no server left to restart.")
    private boolean resume;

    @Override
    protected int run() throws IOException, InterruptedException {
        if (resume && startOver) {
            throw usage("give either --resume or --start-over");
        }
        RollingRestart restart = chooseRestart();
        long start = admin().clock().monotonicNanos();
        if (!dryRun) {
            restart.liftAbandonedFence();
        }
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
            return refused ? fail("nothing was restarted; fix this, or accept it with --force") : DONE;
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
        int skipped = status.steps().size() - restart.restartedCount();
        output().line("Restarted " + restart.restartedCount() + " servers in "
                + Duration.ofNanos(admin().clock().monotonicNanos() - start).toSeconds() + " s."
                + (skipped == 0
                        ? ""
                        : " The other " + skipped + " were restarted earlier, after " + status.started() + "."));
        return DONE;
    }

    /** Names an unfinished restart. On a terminal, the operator decides whether to resume it. */
    private RollingRestart chooseRestart() throws IOException {
        RollingRestart restart = create(resume ? Resume.ALWAYS : startOver ? Resume.NEVER : Resume.IF_RECENT);
        RollingRestart.Unfinished last = restart.unfinished().orElse(null);
        if (last == null) {
            return restart;
        }
        RestartStatus status = last.status();
        output().notice("the restart of " + status.started() + " is unfinished, with " + status.stepsDone() + " of "
                + status.steps().size() + " servers done: " + status.detail());
        if (resume || startOver) {
            return restart;
        }
        if (environment().inputIsTerminal() && !dryRun) {
            return create(
                    agrees("Resume it, and skip the servers that are done? Otherwise all restart.")
                            ? Resume.ALWAYS
                            : Resume.NEVER);
        }
        output().notice(
                        last.resumed()
                                ? "resuming it; if you have installed anything since then, run the command with --start-over"
                                : "starting over, because it is old or has no server left to restart; --resume only finishes it");
        return restart;
    }

    private RollingRestart create(Resume mode) {
        return new RollingRestart(
                admin(),
                new RollingRestart.Options(ShellAction.of(command, environment()), wait, force, mode),
                output()::line);
    }
}
