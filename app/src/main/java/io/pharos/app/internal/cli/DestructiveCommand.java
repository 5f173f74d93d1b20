package io.pharos.app.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.admin.internal.rpc.AdminException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import picocli.CommandLine.Option;

/** A command that needs confirmation on a terminal, or {@code --yes}. */
public abstract class DestructiveCommand extends ClientCommand {
    @Option(
            names = {"-y", "--yes"},
            order = 99,
            description = "Does not ask for confirmation.")
    private boolean yes;

    /** Returns only if the user agrees to the action, such as "delete topic orders". */
    protected final void confirm(String action) throws IOException {
        if (yes) {
            return;
        }
        if (!environment().inputIsTerminal()) {
            throw usage("confirmation required: add --yes to " + action);
        }
        PrintWriter prompt = commandLine().getErr();
        prompt.print("Really " + Terminal.safe(action) + "? [y/N] ");
        prompt.flush();
        String reply = new BufferedReader(new InputStreamReader(environment().in(), UTF_8)).readLine();
        if (reply == null || !reply.strip().matches("(?i)y|yes")) {
            throw AdminException.rejected("cancelled; nothing was changed");
        }
    }
}
