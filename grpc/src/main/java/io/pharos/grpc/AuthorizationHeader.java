package io.pharos.grpc;

import com.google.common.base.CharMatcher;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The header {@code authorization}: {@code ALGORITHM Credential=KEY[/REGION/SERVICE], SignedHeaders=..., Signature=HEX}.
 * It is parsed in linear time, because its sender is not admitted yet.
 *
 * @param signature an even number of hexadecimal digits
 */
record AuthorizationHeader(String accessKey, String signature) {
    private static final CharMatcher END_OF_VALUE = CharMatcher.anyOf(",/ \t").precomputed();

    /** Returns null if the header is absent or malformed. */
    static @Nullable AuthorizationHeader parse(@Nullable String header) {
        if (header == null) {
            return null;
        }
        String accessKey = valueAfter("Credential=", header);
        String signature = valueAfter("Signature=", header.substring(header.indexOf(',') + 1));
        boolean hex = !signature.isEmpty() && signature.length() % 2 == 0 && isHex(signature);
        return hex && !accessKey.isEmpty() ? new AuthorizationHeader(accessKey, signature) : null;
    }

    private static boolean isHex(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!HexFormat.isHexDigit(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static String valueAfter(String name, String header) {
        int found = header.indexOf(name);
        if (found < 0) {
            return "";
        }
        int start = found + name.length();
        int end = END_OF_VALUE.indexIn(header, start);
        return header.substring(start, end < 0 ? header.length() : end);
    }
}
