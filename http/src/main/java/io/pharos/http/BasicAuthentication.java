package io.pharos.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.auth.Credential;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The header {@code Authorization: Basic ...} of RFC 7617. */
final class BasicAuthentication {
    private static final String SCHEME = "Basic ";

    private BasicAuthentication() {}

    /** A gateway in front of the broker may pass on a header with another scheme. */
    static boolean isUsedIn(@Nullable String header) {
        return header != null && header.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
    }

    /** The credential that a header of this scheme claims. Throws a {@link Problem} if it is malformed. */
    static Credential parse(String header) {
        try {
            String pair = new String(
                    Base64.getDecoder().decode(header.substring(SCHEME.length()).strip()), UTF_8);
            int colon = pair.indexOf(':');
            return new Credential(pair.substring(0, Math.max(0, colon)), pair.substring(colon + 1));
        } catch (IllegalArgumentException malformed) {
            throw ProblemCode.UNAUTHENTICATED.because(
                    "the header Authorization must have NAME:SECRET in Base64, and neither may be empty");
        }
    }
}
