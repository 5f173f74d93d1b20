package io.pharos.broker.core.statelog;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;

/**
 * A change of a table: names, and a document in the table's JSON format.
 *
 * <pre>kind (1) | count (4) | count x (length (4) | UTF-8) | document</pre>
 */
public record TableChange(int kind, List<String> names, ByteBuffer document) {
    public static byte[] encode(int kind, Collection<String> names, byte[] document) {
        Encoder out = new Encoder().int8(kind);
        out.list(names, name -> {
            byte[] text = name.getBytes(StandardCharsets.UTF_8);
            out.int32(text.length).raw(text);
        });
        return out.raw(document).toBytes();
    }

    /** Reads a change of one of the known kinds. */
    public static TableChange read(Decoder in, String subject, int... knownKinds) {
        return new TableChange(in.kind(subject, knownKinds), readNames(in), in.rest());
    }

    /** Reads the names, which follow the kind. */
    public static List<String> readNames(Decoder in) {
        return in.list(() -> new String(in.raw(in.int32()), StandardCharsets.UTF_8));
    }
}
