package io.pharos.app.restart;

import io.pharos.admin.internal.restart.Waiter;
import io.pharos.app.cli.ClientCommand;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Option;

/** A command that changes the servers of a cluster, and waits for the effect. */
abstract class MembershipCommand extends ClientCommand {
    @Option(names = "--wait", paramLabel = "DURATION", description = "How long to wait for each step. Default: 10m.")
    private Duration wait = Duration.ofMinutes(10);

    final Waiter waiter() {
        return new Waiter(admin().poller(), wait, output()::line);
    }

    /** Prints the setting that servers which are installed later need. */
    final int done(String key, String value) {
        if (output().isJson()) {
            output().json(Map.of(key, value));
        }
        output().line("From now on, configure " + key + "=" + value);
        return DONE;
    }
}
