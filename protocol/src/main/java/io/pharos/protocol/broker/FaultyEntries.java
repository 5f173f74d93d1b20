package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Skips an invalid element of a JSON list, so that the other elements are still used. */
final class FaultyEntries {
    private FaultyEntries() {}

    /** Reads the current element. If it is invalid, reports the error, skips to the element's end and returns null. */
    static <T> @Nullable T read(JsonParser json, Json.Reading<T> reading, Consumer<RequestFailed> skipped)
            throws IOException {
        JsonStreamContext context = json.getParsingContext();
        int listDepth = context.getNestingDepth() - (json.currentToken().isStructStart() ? 1 : 0);
        try {
            return reading.from(json);
        } catch (RequestFailed fault) {
            skipped.accept(fault);
            while (json.getParsingContext().getNestingDepth() > listDepth) {
                if (json.nextToken() == null) {
                    throw fault;
                }
            }
            return null;
        }
    }
}
