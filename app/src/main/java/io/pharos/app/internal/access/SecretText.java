package io.pharos.app.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.json.Json;
import io.pharos.server.access.Credentials;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Finds a user's secret in the content of a file or variable. */
public final class SecretText {
    private static final int MAX_CHARS = 1_024;

    /** Text like this describes a credential, and is not the secret itself. */
    private static final Pattern STRUCTURE = Pattern.compile(
            "(?is)\\{.*\"(credentials|accessKey|secretKey|password)\".*|(secretKey|password)\\s*[:=]\\s.*");

    private SecretText() {}

    /**
     * Reads a secret on one line, or a credentials file such as one that {@code --save} wrote. Surrounding white space
     * and a byte order mark are not part of the secret.
     *
     * @throws IllegalArgumentException with the remedy, and never with the secret
     */
    public static String parse(String content, String user) {
        String text = (content.startsWith("\uFEFF") ? content.substring(1) : content).strip();
        if (STRUCTURE.matcher(text).matches()) {
            return inCredentials(text, user);
        }
        if (text.isEmpty() || text.length() > MAX_CHARS || text.lines().count() > 1) {
            throw new IllegalArgumentException("the secret must be one line of 1 to " + MAX_CHARS + " characters");
        }
        if (text.chars().anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.FORMAT)) {
            throw new IllegalArgumentException("the secret has an invisible character; remove it, and use UTF-8");
        }
        return text;
    }

    private static String inCredentials(String text, String user) {
        byte[] bytes = text.getBytes(UTF_8);
        Credentials.Entry entry;
        try {
            entry = Credentials.parse(bytes).find(user);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "give only the secret, or a file that --save wrote; " + invalid.getMessage(), invalid);
        }
        if (entry == null) {

            throw new IllegalArgumentException("it is not a file that --save wrote for " + Quoted.bounded(user));
        }
        // A credential does not show its secret, so the text is read again.
        return Json.readStart("credentials", bytes, json -> {
            Map<String, String> members = new HashMap<>();
            while (json.nextToken() != JsonToken.END_OBJECT || !user.equals(members.get("accessKey"))) {
                if (json.currentToken() == JsonToken.VALUE_STRING
                        && json.getParsingContext().inObject()) {
                    members.put(json.currentName(), json.getText());
                }
            }
            return Objects.requireNonNull(members.get("secretKey"));
        });
    }
}
