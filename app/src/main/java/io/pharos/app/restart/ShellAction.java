package io.pharos.app.restart;

import io.pharos.admin.internal.restart.Server;
import io.pharos.admin.internal.restart.ServerAction;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.Environment;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the operator's shell command. Servers choose their own names, so those reach it only as environment variables. */
record ShellAction(String command, Environment environment) implements ServerAction {
    static final String VARIABLES =
            "It gets PHAROS_HOST, PHAROS_PORT, PHAROS_ADDRESS, PHAROS_ROLE, PHAROS_SERVICE and PHAROS_GROUP.";

    static @Nullable ServerAction of(@Nullable String command, Environment environment) {
        if (command != null && command.isBlank()) {
            throw AdminException.invalid("--exec needs a command");
        }
        return command == null ? null : new ShellAction(command, environment);
    }

    @Override
    public CompletableFuture<?> start(Server server) {
        // Standard output is kept for the result.
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec 1>&2\n" + command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectInput(
                        environment.inputIsTerminal()
                                ? ProcessBuilder.Redirect.INHERIT
                                : ProcessBuilder.Redirect.from(new File("/dev/null")));
        builder.environment().putAll(environment.variables());
        builder.environment()
                .putAll(Map.of(
                        "PHAROS_HOST", server.host(),
                        "PHAROS_PORT", server.port(),
                        "PHAROS_ADDRESS", server.address(),
                        "PHAROS_ROLE", server.role().label(),
                        "PHAROS_SERVICE", server.role() == Server.Role.NAMESERVER ? "nameserver" : "broker",
                        "PHAROS_GROUP", server.group()));
        Process process;
        try {
            process = builder.start();
        } catch (IOException failure) {
            throw AdminException.rejected("the command could not be started: " + failure.getMessage());
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        var unused = process.onExit()
                .thenApply(ended -> ended.exitValue() == 0
                        ? result.complete(true)
                        : result.completeExceptionally(new IOException(
                                "the command for " + server.address() + " exited with " + ended.exitValue())));
        var unusedToo = result.whenComplete((done, failure) -> process.destroy());
        return result;
    }
}
