package io.pharos.protocol.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * ROTATE_SECRET (31102): sets a user's secret, which is the body. Repeating it only sets the end of an overlap that still lasts.
 *
 * <p>Responses: 0; 16 for an unknown user.
 *
 * @param overlapMillis how long the previous secret stays valid
 */
public record RotateSecret(String user, String secret, long overlapMillis) implements DeclaredRequest {
    public static final long MAX_OVERLAP_MILLIS = Duration.ofDays(365).toMillis();

    public static final RequestSpec<RotateSecret> SPEC = new RequestSpec<>(31_102, "ROTATE_SECRET", command -> {
        FieldReader fields = new FieldReader("ROTATE_SECRET", command.ext());
        return new RotateSecret(
                fields.text("username"),
                new String(Json.bytes(command.body()), UTF_8),
                fields.number("overlapMillis", 0, MAX_OVERLAP_MILLIS));
    });

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("username", user)
                .put("overlapMillis", overlapMillis)
                .build();
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(secret.getBytes(UTF_8));
    }

    /** Never shows the secret. */
    @Override
    public String toString() {
        return "RotateSecret[" + user + "]";
    }
}
