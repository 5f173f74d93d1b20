package io.pharos.broker.state.access;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rights on which a waiting request or a group membership rests. Thread-safe. */
final class Grant {
    private final AccessControl access;
    private final Connection connection;
    private final @Nullable Credential secret;
    private final @Nullable String claimed;
    private final List<Need> needs;
    private volatile long checkedVersion = -1;

    /** {@code secret} is null if the request was served without a valid signature. */
    Grant(
            AccessControl access,
            Connection connection,
            @Nullable Credential secret,
            @Nullable String claimed,
            List<Need> needs) {
        this.access = access;
        this.connection = connection;
        this.secret = secret;
        this.claimed = claimed;
        this.needs = needs;
    }

    Connection connection() {
        return connection;
    }

    /** Empty if the request was served without a valid signature. */
    String user() {
        return secret == null ? "" : secret.accessKey();
    }

    /** Null while the grant holds. It is evaluated again only after a change. */
    @Nullable
    Denial denial() {
        long version = access.grants.version();
        if (version == checkedVersion) {
            return null;
        }
        Denial denial = denialOf(needs);
        if (denial == null) {
            checkedVersion = version;
        }
        return denial;
    }

    /** The same for other rights of its holder. */
    @Nullable
    Denial denialOf(List<Need> others) {
        return access.recheck(connection, secret, claimed, others);
    }

    RequestFailed refuse(Denial denial) {
        return access.refuse(denial, connection);
    }
}
