package io.pharos.broker.state.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A change of a table: names, and a document in the table's JSON format.
 *
 * <pre>kind (1) | count (4) | count x (length (4) | UTF-8) | document</pre>
 */
public record TableChange(int kind, List<String> names, ByteBuffer document) {
    public static byte[] encode(int kind, Collection<String> names, byte[] document) {
        List<byte[]> encoded = names.stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .toList();
        int size =
                encoded.stream().mapToInt(name -> Integer.BYTES + name.length).sum();
        ByteBuffer bytes = ByteBuffer.allocate(1 + Integer.BYTES + size + document.length);
        bytes.put((byte) kind).putInt(encoded.size());
        encoded.forEach(name -> bytes.putInt(name.length).put(name));
        return bytes.put(document).array();
    }

    public static TableChange decode(ByteBuffer record) {
        ByteBuffer bytes = record.slice();
        int kind = bytes.get();
        List<String> names = new ArrayList<>();
        for (int left = bytes.getInt(); left > 0; left--) {
            int length = bytes.getInt();
            names.add(StandardCharsets.UTF_8
                    .decode(bytes.slice(bytes.position(), length))
                    .toString());
            bytes.position(bytes.position() + length);
        }
        return new TableChange(kind, names, bytes.slice());
    }
}
