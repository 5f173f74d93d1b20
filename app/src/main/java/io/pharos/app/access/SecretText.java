package io.pharos.app.access;

import io.pharos.protocol.frame.Quoted;
import io.pharos.server.config.SecretKeys;
import java.util.Optional;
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
        Optional<String> secret;
        try {
            secret = SecretKeys.secretIn(text, user);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "give only the secret, or a file that --save wrote; " + invalid.getMessage(), invalid);
        }
        return secret.orElseThrow(
                () -> new IllegalArgumentException("it is not a file that --save wrote for " + Quoted.bounded(user)));
    }
}
