package io.pharos.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Environment;
import io.pharos.app.cli.Terminal;
import io.pharos.app.messaging.LineReader;
import io.pharos.console.auth.UserRole;
import io.pharos.console.auth.UsersFile;
import java.io.Console;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pharos console add-user}. */
@Command(
        name = "add-user",
        mixinStandardHelpOptions = true,
        description = "Adds a console user, or replaces the password and role. Reads the password from standard input.")
final class AddUserCommand implements Callable<Integer> {
    private static final int MAX_PASSWORD_BYTES = 4_096;

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "NAME", description = "The user.")
    private String name = "";

    @Option(names = "--users", required = true, paramLabel = "FILE", description = "Created if it is missing.")
    private Path file = Path.of("");

    @Option(names = "--role", paramLabel = "ROLE", description = "viewer (default) or operator.")
    private UserRole role = UserRole.VIEWER;

    @Override
    public Integer call() {
        CommandLine line = VersionCommand.lineOf(spec);
        try {
            UsersFile.put(file, name, role, password());
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(line, String.valueOf(invalid.getMessage()));
        } catch (IOException failure) {
            String cause = failure instanceof FileSystemException
                    ? "cannot write " + file + "; check the path and its permissions"
                    : String.valueOf(failure.getMessage());
            line.getErr().println("pharos console add-user: " + Terminal.safe(cause));
            return ClientCommand.FAILED;
        }
        line.getOut().println("Saved " + role + " " + name + " in " + file);
        return ClientCommand.DONE;
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal again.
    private String password() throws IOException {
        Environment environment =
                ((Environment.Provider) requireNonNull(spec).root().userObject()).environment();
        Console terminal = environment.inputIsTerminal() ? System.console() : null;
        if (terminal != null) {
            return new String(requireNonNullElse(terminal.readPassword("Password: "), new char[0]));
        }
        try {
            byte[] line = requireNonNullElse(new LineReader(environment.in(), MAX_PASSWORD_BYTES).next(), new byte[0]);
            // Windows PowerShell adds its own byte order mark to that of a file.
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(line)).toString().replaceFirst("^\uFEFF+", "");
        } catch (CharacterCodingException otherEncoding) {
            throw new IllegalArgumentException(
                    "the password is not UTF-8, so no browser could send it; convert it", otherEncoding);
        } catch (IOException unreadable) {
            throw new IOException("the password cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }
}
