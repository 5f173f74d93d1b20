package io.pharos.app.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonToken;
import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.app.internal.cli.ClientCommand;
import io.pharos.app.internal.cli.Environment;
import io.pharos.app.internal.cli.Output;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import io.pharos.server.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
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
            return ok ? ClientCommand.DONE : ClientCommand.FAILED;
        }
        int code = out.outcomes(outcomes);
        if (shown) {
            out.line((code == ClientCommand.DONE
                            ? "Secret key, which is not shown again: "
                            : "Secret key that was sent: ")
                    + secret);
        }
        if (code != ClientCommand.DONE && source == null) {
            out.notice("to repeat it with the same secret, use --secret-file "
                    + (target == null ? "FILE" : target + " instead of --save"));
        }
        return code;
    }

    /** The file has only the secret, or is one that {@code --save} wrote. */
    private static String read(Path file, String user, Environment environment) throws IOException {
        String text;
        try {
            text = (file.toString().equals("-")
                            ? new String(environment.in().readNBytes(1 << 16), UTF_8)
                            : TextFiles.read(file))
                    .strip();
        } catch (IOException failure) {
            throw AdminException.invalid("--secret-file cannot be read: " + failure);
        }
        if (text.startsWith("{") && text.contains("\"credentials\"")) {
            return secretIn(text, user);
        }
        if (text.isEmpty() || text.lines().count() > 1) {
            throw AdminException.invalid("--secret-file must have the secret on one line, and nothing else");
        }
        return text;
    }

    private static String secretIn(String text, String user) {
        Map<String, String> members = new HashMap<>();
        try {
            Json.read("--secret-file", UTF_8.encode(text), json -> {
                for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                    if (token == JsonToken.VALUE_STRING) {
                        members.put(json.currentName(), json.getText());
                    }
                }
                return members;
            });
        } catch (RequestFailed malformed) {
            members.clear();
        }
        String secret = members.get("secretKey");
        if (secret == null || !user.equals(members.get("accessKey"))) {
            throw AdminException.invalid("--secret-file is not a file that --save wrote for " + Quoted.bounded(user));
        }
        return secret;
    }

    private static void save(Path file, String user, String secret) throws IOException {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (IOException failure) {
            throw AdminException.invalid("--save needs a new file in a writable directory: " + failure);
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
