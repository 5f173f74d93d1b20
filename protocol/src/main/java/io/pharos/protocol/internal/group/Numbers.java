package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A body that consists of numbers, each of 8 bytes and not negative. */
final class Numbers {
    private Numbers() {}

    static byte[] encode(List<Long> numbers) {
        ByteBuffer body = ByteBuffer.allocate(numbers.size() * Long.BYTES);
        numbers.forEach(body::putLong);
        return body.array();
    }

    /** Throws {@link RequestFailed} if the body is malformed or has more than {@code max} numbers. */
    static List<Long> decode(String what, ByteBuffer body, int max) {
        ByteBuffer bytes = body.slice();
        List<Long> numbers = new ArrayList<>();
        while (bytes.remaining() >= Long.BYTES && numbers.size() < max) {
            numbers.add(bytes.getLong());
        }
        if (bytes.hasRemaining() || numbers.stream().anyMatch(number -> number < 0)) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    what + ": the body must be at most " + max + " offsets of 8 bytes, none negative");
        }
        return List.copyOf(numbers);
    }
}
