package io.pharos.app.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The parts of the process that a command may use, so that tests can replace them. {@code binaryOut} is standard output for bytes that are no text. */
public record Environment(
        Map<String, String> variables,
        InputStream in,
        boolean inputIsTerminal,
        boolean outputIsTerminal,
        PrintStream binaryOut) {
    /** One that discards binary output. */
    public Environment(
            Map<String, String> variables, InputStream in, boolean inputIsTerminal, boolean outputIsTerminal) {
        this(
                variables,
                in,
                inputIsTerminal,
                outputIsTerminal,
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    }

    /** Implemented by the root command. */
    public interface Provider {
        Environment environment();
    }

    /** The environment of this process. */
    public static Environment system() {
        return new Environment(System.getenv(), System.in, isTerminal(0), isTerminal(1), System.out);
    }

    /** No variables, no input and no terminal. */
    public static Environment empty() {
        return new Environment(Map.of(), InputStream.nullInputStream(), false, false);
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal again.
    private static boolean isTerminal(int descriptor) {
        try {
            String device = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty") || device.equals("/dev/console");
        } catch (IOException notLinux) {
            return System.console() != null;
        }
    }
}
