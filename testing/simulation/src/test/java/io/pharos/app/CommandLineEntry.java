package io.pharos.app;

import java.io.PrintWriter;

/** Opens the command line to the simulation's packages. */
public final class CommandLineEntry {
    private CommandLineEntry() {}

    /** Runs a command without a terminal, and returns its exit code. */
    public static int run(PrintWriter output, String... arguments) {
        return Main.run(output, output, arguments);
    }
}
