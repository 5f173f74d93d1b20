package io.pharos.console.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.remoting.access.AddressList;
import java.nio.charset.CharacterCodingException;
import org.jspecify.annotations.Nullable;

/**
 * The ways to log in besides the users file.
 *
 * @param clusterUsers whether the brokers' users may log in, with their own rights
 * @param proxies the hosts that may name the user in {@code header}; null for none
 */
public record SignIn(boolean clusterUsers, @Nullable AddressList proxies, String header) {
    public static final String DEFAULT_HEADER = "X-Forwarded-User";
    public static final SignIn NONE = new SignIn(false, null, DEFAULT_HEADER);

    /** The name in a header's value. The server reads bytes as ISO 8859-1, but most proxies send UTF-8. */
    public static String nameIn(String value) {
        try {
            return UTF_8.newDecoder().decode(ISO_8859_1.encode(value)).toString();
        } catch (CharacterCodingException notUtf8) {
            return value;
        }
    }

    public boolean isProxy(String ip) {
        return proxies != null && proxies.contains(ip + ":0");
    }
}
