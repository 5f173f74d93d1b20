package io.pharos.app.generated.cluster;

import io.pharos.protocol.auth.Credential;
import java.util.Map;

/** The brokers' settings that some programs add. */
public final class Settings {
    /** That of the super user. */
    public static final String ADMIN_SECRET = "admin-secret";

    /** Every request must be signed by a user that has the right. */
    public static final Map<String, String> USERS = Map.of(
            "authenticationEnabled", "true",
            "authorizationEnabled", "true",
            "initAuthenticationUser", "{\"username\":\"admin\",\"password\":\"" + ADMIN_SECRET + "\"}");

    /** Each broker group gets a directory in place of this value. */
    static final String OWN_TIER = "own";

    /** Tiered storage, and a local disk that keeps no uploaded segment. */
    public static final Map<String, String> TIER = Map.of("tieredStoreUrl", OWN_TIER, "tieredLocalBytes", "1");

    static final Credential ADMIN = new Credential("admin", ADMIN_SECRET);
    static final String SERVER_CREDENTIAL =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"server-secret\"}";

    private Settings() {}
}
