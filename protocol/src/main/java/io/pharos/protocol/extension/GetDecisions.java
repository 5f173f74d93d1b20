package io.pharos.protocol.extension;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * GET_DECISIONS (31004): a name server fetches the fence decisions and the broker list of a peer name server. An
 * extension.
 *
 * <p>Responses: 0 with {@link Answer}, and {@link PeerNews} as the body. The response is signed if the peer has a
 * credential for that.
 *
 * <p>In the body, {@code node} identifies the run, in 1 to 32 lower-case letters and digits. {@code decisions} is as in
 * LIST_FENCES, plus lifted ({@code fenced} is false) and expired records: one per key, at most 5,000. {@code brokers}
 * is omitted above 5,000. The caller ignores a response with a malformed entry or with its own {@code node}.
 *
 * <p>The caller persists each record whose stamp is later than its own for that key. A new stamp uses the clock if that
 * is after the previous {@code millis}; otherwise it keeps {@code millis} and increments the counter. The only bounds
 * are 13 digits for {@code millis} and 2^53 for the counter. A record is dropped 30 days after its expiry or the stamp
 * of its lift.
 *
 * <p>With {@code peerAccessKey}, requests and responses have {@code AccessKey} and {@code Signature}. The signature is
 * the Base64 HMAC-SHA1 of all other field values, in name order, and the body. Each request has a fresh random nonce.
 * The caller checks the credential, {@code nonce} and {@code answers}.
 *
 * @param nonce the response must repeat it, which prevents the replay of a signed response; null for none
 */
public record GetDecisions(@Nullable String nonce) implements HeaderRequest {
    public static final RequestSpec<GetDecisions> SPEC = HeaderMapper.spec(31_004, "GET_DECISIONS", GetDecisions.class);

    /**
     * Header of the response. It identifies the request, so that a signed request cannot be mistaken for a response.
     *
     * @param code the request code; null if the peer does not send it
     * @param nonce of the request
     */
    public record Answer(
            @Field("answers") @Nullable String code,
            @Nullable String nonce) implements HeaderFields {

        /** The fields of the response to a request. */
        public static Answer to(GetDecisions request) {
            return new Answer(Integer.toString(SPEC.code()), request.nonce());
        }

        public static Answer decode(ExtFields ext) {
            return HeaderMapper.decode(SPEC.name(), ext, Answer.class);
        }
    }
}
