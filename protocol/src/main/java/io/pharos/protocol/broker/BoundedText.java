package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Texts of bodies that are kept for as long as a client is connected, and so must not be huge. */
final class BoundedText {
    private static final int MOST_CHARS = 256 * 1024;
    private static final int MOST_NAME_CHARS = 512;

    private BoundedText() {}

    /** A text of up to 262,144 characters; null for none. */
    static @Nullable String of(String what, String member, JsonParser json) throws IOException {
        return bounded(what, member, json, MOST_CHARS);
    }

    /** A text of up to 512 characters; null for none. */
    static @Nullable String name(String what, String member, JsonParser json) throws IOException {
        return bounded(what, member, json, MOST_NAME_CHARS);
    }

    private static @Nullable String bounded(String what, String member, JsonParser json, int most) throws IOException {
        String text = Json.text(json);
        if (text != null && text.length() > most) {
            throw Json.refused(
                    what, member + " has " + text.length() + " characters; at most " + most + " are allowed");
        }
        return text;
    }
}
