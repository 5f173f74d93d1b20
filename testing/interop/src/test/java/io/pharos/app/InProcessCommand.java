package io.pharos.app;

import java.io.PrintWriter;
import java.io.StringWriter;

/** A finished run of {@code pharos} in this JVM, for tests that run too many commands to start a process for each. */
public record InProcessCommand(int exitCode, String output) {
    /** Runs a command line. The output has both streams. */
    public static InProcessCommand run(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        return new InProcessCommand(Main.run(writer, writer, arguments), output.toString());
    }
}
