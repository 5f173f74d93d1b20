package io.pharos.protocol.internal.storage;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * VERIFY_TIER (31181): compares a replica's catalog with tiered storage, and changes nothing.
 *
 * @param deep whether every block is read and checked, and not only each object's size
 */
public record VerifyTier(boolean deep) implements Request {
    public static final RequestSpec<VerifyTier> SPEC = new RequestSpec<>(
            31_181,
            "VERIFY_TIER",
            command -> new VerifyTier(new FieldReader("VERIFY_TIER", command.ext()).flag("deep")));

    @Override
    public RequestSpec<VerifyTier> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("deep", Boolean.toString(deep));
    }

    /**
     * The response's body.
     *
     * @param objects in the catalog
     * @param strays objects that the catalog does not have
     * @param examples the first of the missing, corrupt and stray objects, a line each
     */
    public record Answer(long objects, long bytes, long missing, long corrupt, long strays, List<String> examples) {
        private static final String WHAT = "tier verification";

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                json.writeNumberField("objects", objects);
                json.writeNumberField("bytes", bytes);
                json.writeNumberField("missing", missing);
                json.writeNumberField("corrupt", corrupt);
                json.writeNumberField("strays", strays);
                json.writeArrayFieldStart("examples");
                for (String example : examples) {
                    json.writeString(example);
                }
                json.writeEndArray();
                json.writeEndObject();
            });
        }

        public static Answer decode(ByteBuffer body) {
            List<String> examples = new ArrayList<>();
            Scalars values = Json.read(
                    WHAT,
                    body,
                    json -> Scalars.read(
                            WHAT,
                            json,
                            Map.of(
                                    "examples",
                                    list -> Json.list(
                                            WHAT, list, line -> examples.add(String.valueOf(Json.text(line)))))));
            return new Answer(
                    values.number("objects"),
                    values.number("bytes"),
                    values.number("missing"),
                    values.number("corrupt"),
                    values.number("strays"),
                    examples);
        }
    }
}
