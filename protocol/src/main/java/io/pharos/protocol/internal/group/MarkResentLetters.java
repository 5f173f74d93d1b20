package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * MARK_RESENT_LETTERS (31255): records that chosen dead letters were resent, and are no longer pending. An extension. Idempotent.
 *
 * <p>It has the fields and the responses of {@link DropDeadLetters}, and needs feature level 6, also without offsets.
 */
public record MarkResentLetters(DropDeadLetters letters) implements DeclaredRequest {
    public static final RequestSpec<MarkResentLetters> SPEC = new RequestSpec<>(
            31_255,
            "MARK_RESENT_LETTERS",
            command -> new MarkResentLetters(DropDeadLetters.decode("MARK_RESENT_LETTERS", command)));

    /** All letters before this group's offset count as resent. */
    public static final String RESEND_GROUP = "PHAROS_DLQ_RESEND";

    public MarkResentLetters(String group, int queueId, List<Long> offsets) {
        this(new DropDeadLetters(group, queueId, offsets));
    }

    @Override
    public ByteBuffer body() {
        return letters.body();
    }

    @Override
    public ExtFields toExt() {
        return letters.toExt();
    }
}
