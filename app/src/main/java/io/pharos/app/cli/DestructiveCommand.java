package io.pharos.app.cli;

import io.pharos.admin.internal.rpc.AdminException;
import java.io.IOException;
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
        if (!agrees("Really " + action + "?")) {
            throw AdminException.rejected("cancelled; nothing was changed");
        }
    }
}
