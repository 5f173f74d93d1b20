package io.pharos.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.BooleanSupplier;

/**
 * Lets a test stand in for the shell command of {@code --exec}. The command hands over its variables in a file, and
 * waits.
 */
public final class CommandHook {
    private final Path script;
    private final Path request;
    private final Path response;

    /** What the test does instead. An exception makes the command exit with 7. */
    @FunctionalInterface
    public interface Action {
        void run(String role, String address) throws Exception;
    }

    public CommandHook(Path directory) throws IOException {
        script = directory.resolve("hook.sh");
        request = directory.resolve("hook.request");
        response = directory.resolve("hook.response");
        Files.writeString(script, """
                #!/bin/sh
                cd "$(dirname "$0")" || exit 1
                [ "$PHAROS_ADDRESS" = "$PHAROS_HOST:$PHAROS_PORT" ] || exit 2
                echo "$PHAROS_ROLE $PHAROS_ADDRESS" > hook.partial && mv hook.partial hook.request
                while [ -e hook.request ]; do sleep 0.1; done
                exit "$(cat hook.response)"
                """);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    /** The value for {@code --exec}. */
    public String command() {
        return script.toString();
    }

    /** Serves the command's calls until the caller has finished. */
    public void serve(BooleanSupplier finished, Action action) throws IOException, InterruptedException {
        while (!finished.getAsBoolean()) {
            if (Files.exists(request)) {
                String[] words = Files.readString(request).strip().split(" ", -1);
                String exitCode = "0";
                try {
                    action.run(words[0], words[1]);
                } catch (Exception failure) {
                    System.getLogger(CommandHook.class.getName())
                            .log(System.Logger.Level.WARNING, "action failed", failure);
                    exitCode = "7";
                }
                Files.writeString(response, exitCode);
                Files.delete(request);
            }
            Thread.sleep(20);
        }
    }
}
