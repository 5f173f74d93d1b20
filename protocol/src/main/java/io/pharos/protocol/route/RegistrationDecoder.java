package io.pharos.protocol.route;

import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Decodes registration bodies, incrementally if the broker's previous body is known. Thread-safe. */
public final class RegistrationDecoder {
    private final UnaryOperator<TopicRun> share;

    /**
     * Creates a decoder.
     *
     * @param share interns a run of topics: it returns a cached run with the same bytes, or the given run
     */
    public RegistrationDecoder(UnaryOperator<TopicRun> share) {
        this.share = share;
    }

    /**
     * Decodes a body like {@link RegistrationCodec#decode}. The result does not depend on the previous body.
     *
     * @param last the previous body of the same broker; null if there is none
     * @throws io.pharos.protocol.frame.RequestFailed if the body is invalid
     */
    public Decoded decode(int version, boolean compressed, ByteBuffer body, @Nullable KnownBody last) {
        if (!body.hasRemaining()) {
            return new Decoded(Registration.EMPTY, KnownBody.inOnePiece(new byte[0]));
        }
        boolean plain = !RegistrationCodec.isLegacy(version) && !RegistrationCodec.isDeflated(compressed, body);
        if (plain && last != null && !last.runs().isEmpty()) {
            Decoded byDifference = new RegistrationDifference(body, last, share).decode();
            if (byDifference != null) {
                return byDifference;
            }
        }
        byte[] bytes = Json.bytes(body);
        if (plain) {
            PlainRegistration read = PlainRegistration.read(bytes);
            return new Decoded(read.registration(), read.layout().split(bytes, share));
        }
        Registration registration = RegistrationCodec.isLegacy(version)
                ? PlainRegistration.readLegacy(bytes).registration()
                : DeflatedRegistration.decode(bytes);
        return new Decoded(registration, KnownBody.inOnePiece(bytes));
    }

    /**
     * A decoded body.
     *
     * @param registration the content
     * @param body the form with which the next body is compared
     */
    public record Decoded(Registration registration, KnownBody body) {}
}
