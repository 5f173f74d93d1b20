package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads strings with a length limit, for values that stay in memory as long as a client is connected. */
final class BoundedText {
    private static final int MAX_CHARS = 256 * 1024;
    static final int MAX_NAME_CHARS = 512;

    private BoundedText() {}

    /** Reads a string of up to 262,144 characters, or null. */
    static @Nullable String of(String what, String member, JsonParser json) throws IOException {
        return bounded(what, member, json, MAX_CHARS);
    }

    /** Reads a string of up to 512 characters, or null. */
    static @Nullable String name(String what, String member, JsonParser json) throws IOException {
        return bounded(what, member, json, MAX_NAME_CHARS);
    }

    private static @Nullable String bounded(String what, String member, JsonParser json, int maxChars)
            throws IOException {
        String text = Json.text(json);
        if (text != null && text.length() > maxChars) {
            throw Json.refused(
                    what, member + " has " + text.length() + " characters; at most " + maxChars + " are allowed");
        }
        return text;
    }
}
