package io.pharos.protocol.auth;

import io.pharos.protocol.frame.ExtFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Set;
import java.util.TreeMap;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Signs and verifies frames. The signature is the Base64 HMAC-SHA1 of the ext field values, sorted by field name and
 * without the signature itself, followed by the body. Source: Apache RocketMQ's {@code AclUtils} and {@code AclSigner}.
 *
 * <p>Code, version, opaque, flags, language and remark are not signed, and there is no replay protection. Use TLS on a
 * network that others can read.
 */
public final class Signatures {
    /** The ext field that holds the access key. */
    public static final String ACCESS_KEY = "AccessKey";

    /** The ext field that holds the signature. */
    public static final String SIGNATURE = "Signature";

    /** Apache RocketMQ's clients add these fields after signing. Its brokers add them before signing. */
    private static final Set<String> ZONE_FIELDS = Set.of("__ZONE_NAME", "__ZONE_MODE");

    /** Java clients up to 4.9.3 do not sign it. It only caps the number of results of a query. */
    private static final String UNIQUE_KEY_QUERY = "_UNIQUE_KEY_QUERY";

    private Signatures() {}

    /** Returns the fields with the access key and the signature added. An existing signature is replaced. */
    public static ExtFields signed(ExtFields fields, ByteBuffer body, Credential credential) {
        ExtFields.Builder all = ExtFields.builder();
        fields.forEach((name, value) -> {
            if (!name.equals(ACCESS_KEY) && !name.equals(SIGNATURE)) {
                all.put(name, value);
            }
        });
        all.put(ACCESS_KEY, credential.accessKey());
        ExtFields named = all.build();
        byte[] signature = sign(named, body, credential, Set.of());
        return all.put(SIGNATURE, Base64.getEncoder().encodeToString(signature)).build();
    }

    /** Verifies the signature of the fields and the body. Signatures are compared in constant time. */
    public static boolean areSigned(ExtFields fields, ByteBuffer body, Credential credential) {
        byte[] given = decoded(fields.get(SIGNATURE));
        if (given == null || !credential.accessKey().equals(fields.get(ACCESS_KEY))) {
            return false;
        }
        return MessageDigest.isEqual(given, sign(fields, body, credential, Set.of()))
                || (hasZone(fields) && MessageDigest.isEqual(given, sign(fields, body, credential, ZONE_FIELDS)))
                || (fields.get(UNIQUE_KEY_QUERY) != null
                        && MessageDigest.isEqual(given, sign(fields, body, credential, Set.of(UNIQUE_KEY_QUERY))));
    }

    /** Verifies the signature of a text in constant time. gRPC clients sign the date of a call this way. */
    public static boolean isSignatureOf(String text, byte[] signature, Credential credential) {
        return MessageDigest.isEqual(signature, credential.mac().doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static boolean hasZone(ExtFields fields) {
        return ZONE_FIELDS.stream().anyMatch(name -> fields.get(name) != null);
    }

    private static byte[] sign(ExtFields fields, ByteBuffer body, Credential credential, Set<String> excluded) {
        TreeMap<String, String> sorted = new TreeMap<>();
        fields.forEach((name, value) -> {
            if (!name.equals(SIGNATURE) && !excluded.contains(name)) {
                sorted.put(name, value);
            }
        });
        Mac mac = credential.mac();
        sorted.values().forEach(value -> mac.update(value.getBytes(StandardCharsets.UTF_8)));
        mac.update(body.duplicate());
        return mac.doFinal();
    }

    private static byte @Nullable [] decoded(@Nullable String signature) {
        if (signature == null) {
            return null;
        }
        try {
            return Base64.getDecoder().decode(signature);
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }
}
