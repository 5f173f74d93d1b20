package io.pharos.app.migration;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.migration.GoingBack;
import io.pharos.app.cli.DestructiveCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos go-back}. */
@Command(
        name = "go-back",
        description = "Prepares a broker group's store for Apache RocketMQ.",
        footer = {
            "When it says that the group is ready, stop Pharos, and start Apache RocketMQ on the same directory.",
            "If the command is interrupted, run it again."
        })
public final class GoBackCommand extends DestructiveCommand {
    @Parameters(paramLabel = "BROKER", description = "The broker group's name.")
    private String broker = "";

    @Option(
            names = "--dry-run",
            description = "Lists the steps, and what Apache RocketMQ does differently. Changes nothing.")
    private boolean dryRun;

    @Option(names = "--abort", description = "Stays with Pharos, and lifts the fence.")
    private boolean abort;

    @Option(names = "--force", description = "Accepts the listed losses.")
    private boolean force;

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            description = "How long it waits for consumers. Default: 30m.")
    private Duration deadline = Duration.ofMinutes(30);

    @Option(
            names = "--apache-version",
            paramLabel = "4|5",
            description = "Also refuses what this major version of Apache RocketMQ would lose.")
    private @Nullable Integer apacheVersion;

    @Override
    protected int run() throws IOException, InterruptedException {
        if (apacheVersion != null && apacheVersion != 4 && apacheVersion != 5) {
            throw usage("--apache-version must be 4 or 5");
        }
        if (dryRun && abort) {
            throw usage("--dry-run and --abort exclude each other");
        }
        BrokerClient master = members().broker(broker);
        broker = master.name();
        GoingBack wayBack = new GoingBack(master, apacheVersion);
        if (wayBack.runsApache()) {
            return abort
                    ? fail(broker + " runs Apache RocketMQ; the manual says how to take its store over")
                    : done("apache", broker + " runs Apache RocketMQ." + resumeHint(wayBack));
        } else if (abort) {
            wayBack.abort();
            return done("aborted", broker + " stays with Pharos.");
        }
        GoingBack.Report preview = wayBack.preview();
        boolean isRefused = !preview.losses().isEmpty() && !force;
        if (!output().isJson() || dryRun || isRefused) {
            print(preview);
        } else {
            preview.differences().forEach(difference -> output().notice("warning: " + difference));
        }
        if (isRefused) {
            return fail(broker + " would lose something; nothing was changed");
        } else if (dryRun) {
            return DONE;
        }
        confirm("stop the writes to " + broker + " and prepare it for Apache RocketMQ");
        return finish(wayBack, wayBack.run(deadline, force, output().isJson() ? output()::notice : output()::line));
    }

    private int done(String state, String sentence) {
        if (output().isJson()) {
            output().json(new TreeMap<>(Map.of("broker", broker, state, true)));
        } else {
            output().line(sentence);
        }
        return DONE;
    }

    private void print(GoingBack.Report report) {
        if (output().isJson()) {
            output().json(report);
            return;
        }
        report.steps().forEach(step -> output().line("step: " + step));
        report.pending().forEach(pending -> output().line("pending: " + pending));
        report.losses().forEach(loss -> output().line("loss: " + loss));
        report.differences().forEach(difference -> output().line("differs: " + difference));
    }

    private int finish(GoingBack wayBack, GoingBack.Report report) {
        if (output().isJson() || !report.ready()) {
            print(report);
        }
        if (!report.ready()) {
            return fail(broker + " is not ready, and stays fenced; run this command again, or with --abort");
        } else if (!output().isJson()) {
            output().line(broker
                    + " is ready for Apache RocketMQ. Stop Pharos cleanly; exit code 4 means that something is left.");
            output().line("Then start Apache RocketMQ with the same file." + resumeHint(wayBack));
        }
        return DONE;
    }

    private static String resumeHint(GoingBack wayBack) {
        return wayBack.resumeCommand()
                .map(command -> " Once it has its users, run '" + command + "'.")
                .orElse("");
    }
}
