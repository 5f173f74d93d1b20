package io.pharos.testcluster;

import io.pharos.protocol.auth.Credential;
import java.util.List;

/** The users of a {@linkplain ClusterBuilder#secured secured} cluster. The secret of the user NAME is {@code NAME-secret}. */
public final class Users {
    /** The super user. */
    public static final Credential ROOT = credential("root");

    /** Signs the requests between servers. */
    public static final Credential SERVERS = credential("servers");

    /** Makes a server sign as {@link #SERVERS}. */
    public static final String SERVER_CREDENTIAL =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}";

    /** Makes a broker check users and their rights, and gives it the user {@link #ROOT}. */
    public static final List<String> ACCESS_CONTROL = List.of(
            "authenticationEnabled=true",
            "authorizationEnabled=true",
            "initAuthenticationUser={\"username\":\"root\",\"password\":\"root-secret\"}");

    private Users() {}

    public static Credential credential(String user) {
        return new Credential(user, user + "-secret");
    }
}
