package io.pharos.app.migration;

import io.pharos.admin.internal.migration.Migration;
import io.pharos.admin.internal.migration.MigrationPlan;
import io.pharos.app.cli.DestructiveCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos migrate}. */
@Command(
        name = "migrate",
        description = "Makes a Pharos slave the master in place of Apache RocketMQ.",
        footer = {
            "Start a Pharos slave in the broker group first. Messages and offsets stay the same.",
            "If the command is interrupted, the group may serve no client: run it again, or with --abort."
        })
public final class MigrateCommand extends DestructiveCommand {
    @Parameters(paramLabel = "BROKER", description = "The broker group's name.")
    private String broker = "";

    @Option(names = "--dry-run", description = "Lists what would not carry over. Changes nothing.")
    private boolean dryRun;

    @Option(names = "--abort", description = "Undoes an unfinished migration.")
    private boolean abort;

    @Option(
            names = "--force",
            description = "Accepts the listed losses. With --abort, goes on without the Pharos broker.")
    private boolean force;

    @Option(
            names = "--pop-timeout",
            paramLabel = "DURATION",
            description = "How long the switch waits for pop messages to be acknowledged. Default: 10s.")
    private Duration popTimeout = Duration.ofSeconds(10);

    @Override
    protected int run() throws IOException {
        if (dryRun && abort) {
            throw usage("--dry-run and --abort exclude each other");
        }
        Migration migration = new Migration(admin(), broker, popTimeout, force);
        if (abort) {
            return abort(migration);
        }
        MigrationPlan plan = migration.plan();
        if (dryRun) {
            return preview(plan);
        }
        plan.warnings().forEach(warning -> output().notice("warning: " + warning));
        plan.requireAllowed(force);
        plan.losses().forEach(loss -> output().notice("warning: " + loss));
        if (!plan.finished()) {
            confirm("pause " + plan.broker() + " and make " + plan.to() + " its master");
        }
        report(migration.run(plan, output()::line));
        return DONE;
    }

    private int abort(Migration migration) throws IOException {
        confirm("return " + broker + " to its Apache RocketMQ master");
        boolean undone = migration.abort();
        if (output().isJson()) {
            output().json(new TreeMap<>(Map.of("broker", broker, "undone", undone)));
        } else {
            output().line(
                            undone
                                    ? "Apache RocketMQ serves " + broker + " again."
                                    : "No migration of " + broker + " has begun; nothing was changed.");
        }
        return DONE;
    }

    private int preview(MigrationPlan plan) {
        boolean allowed = plan.problems().isEmpty() && (force || plan.losses().isEmpty());
        if (output().isJson()) {
            output().json(plan);
        } else {
            plan.problems().forEach(problem -> output().line("problem: " + problem));
            plan.losses().forEach(loss -> output().line("loss: " + loss));
            plan.warnings().forEach(warning -> output().line("warning: " + warning));
            if (allowed) {
                output().line(
                                plan.finished()
                                        ? "Pharos is the master of " + plan.broker() + " already."
                                        : plan.broker() + " is ready to migrate from " + plan.from() + " to "
                                                + plan.to() + ".");
            }
        }
        return allowed ? DONE : fail(plan.broker() + " is not ready to migrate; nothing was changed");
    }

    private void report(Migration.Result result) {
        result.warnings().forEach(warning -> output().notice("warning: " + warning));
        if (output().isJson()) {
            output().json(result);
            return;
        }
        output().line("Pharos at " + result.to() + " is the master of " + result.broker()
                + (result.switched() ? "." : " already."));
        if (result.from() != null) {
            output().line("Stop the Apache RocketMQ broker at " + result.from() + ".");
        }
    }
}
