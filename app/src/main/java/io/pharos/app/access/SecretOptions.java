package io.pharos.app.access;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Environment;
import io.pharos.app.cli.Output;
import io.pharos.protocol.json.Json;
import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a new secret comes from, and where it goes. It is never an argument, which other users could see. */
final class SecretOptions {
    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "Takes the secret from this file, or from standard input for '-'. Default: a random one.")
    private @Nullable Path source;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description = "Writes the credential to a new file for --credentials, instead of printing a random secret.")
    private @Nullable Path target;

    /** Runs a change with the secret. A random one is saved first, or printed, so that a partial change can be repeated. */
    int apply(String user, Environment environment, Output out, Function<String, List<Outcome>> change)
            throws IOException {
        String secret = source == null ? AccessAdmin.newSecret() : read(source, user, environment);
        if (target != null) {
            save(target, user, secret);
        }
        List<Outcome> outcomes;
        try {
            outcomes = change.apply(secret);
        } catch (AdminException nothingSent) {
            if (target != null) {
                Files.delete(target);
            }
            throw nothingSent;
        }
        boolean shown = source == null && target == null;
        if (shown && out.isJson()) {
            boolean ok = outcomes.stream().allMatch(Outcome::ok);
            out.json(new TreeMap<>(Map.of("ok", ok, "results", outcomes, "secret", secret)));
            return advised(ok ? ClientCommand.DONE : ClientCommand.FAILED, out);
        }
        int code = out.outcomes(outcomes);
        if (shown) {
            out.line((code == ClientCommand.DONE
                            ? "Secret key, which is not shown again: "
                            : "Secret key that was sent: ")
                    + secret);
        }
        return advised(code, out);
    }

    private int advised(int code, Output out) {
        if (code != ClientCommand.DONE && source == null) {
            out.notice("to repeat it with the same secret, "
                    + (target == null
                            ? "write the secret that was sent to a file, and add --secret-file FILE; otherwise the repeat sends another secret"
                            : "use --secret-file " + target + " instead of --save"));
        }
        return code;
    }

    private static String read(Path file, String user, Environment environment) {
        try {
            return SecretText.parse(
                    file.toString().equals("-")
                            ? TextFiles.decode(environment.in().readNBytes(1 << 20))
                            : TextFiles.read(file),
                    user);
        } catch (IOException failure) {
            throw AdminException.invalid("--secret-file cannot be read: " + failure);
        } catch (IllegalArgumentException invalid) {
            throw AdminException.invalid("--secret-file: " + invalid.getMessage());
        }
    }

    private static void save(Path file, String user, String secret) throws IOException {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (IOException failure) {
            throw AdminException.invalid("--save needs a new file in a writable directory: " + failure
                    + (Files.isRegularFile(file)
                            ? "; to finish an interrupted command, use --secret-file " + file + " instead"
                            : ""));
        }
        Files.write(file, Json.write(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("credentials");
            json.writeStartObject();
            json.writeStringField("accessKey", user);
            json.writeStringField("secretKey", secret);
            json.writeEndObject();
            json.writeEndArray();
            json.writeEndObject();
            json.writeRaw('\n');
        }));
    }
}
