package io.pharos.nameserver.access;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.server.access.Credentials;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which credential owns a broker name. The owners are the credentials that the credentials file lists for the
 * name. If there are none, the first credential that registers the name owns it until the server stops or the
 * credential is removed from the file. Anyone may use an unclaimed name, as in Apache RocketMQ. Thread-safe.
 */
public final class BrokerNameOwners {
    private static final int MAX_CLAIMS = 100_000;

    private final Supplier<Credentials> credentials;
    private final Map<String, String> claims = new ConcurrentHashMap<>();
    private final LongAdder refusals = new LongAdder();

    /** Creates an instance without claims; only the owners in the credentials file apply. */
    public BrokerNameOwners(Supplier<Credentials> credentials) {
        this.credentials = credentials;
    }

    /**
     * Checks a broker registration. A signed registration claims the name for its credential.
     *
     * @param requestName the request name, for the error message
     * @param credential the credential that signed the request; null if unsigned
     * @throws RequestFailed if another credential owns the name
     */
    public void claim(String requestName, String brokerName, @Nullable String credential) {
        String owner = owner(brokerName, credential);
        if (owner == null && credential != null && claims.size() < MAX_CLAIMS) {
            owner = claims.putIfAbsent(brokerName, credential);
        }
        refuseOthers(requestName, brokerName, credential, owner);
    }

    /**
     * Checks a request about this broker name without claiming the name.
     *
     * @throws RequestFailed if another credential owns the name
     */
    public void check(String requestName, String brokerName, @Nullable String credential) {
        refuseOthers(requestName, brokerName, credential, owner(brokerName, credential));
    }

    /** The number of requests rejected because another credential owns the name. */
    public long refusals() {
        return refusals.sum();
    }

    /** Returns the owner. If the caller is one of several owners, returns the caller. */
    private @Nullable String owner(String brokerName, @Nullable String caller) {
        Credentials now = credentials.get();
        Set<String> named = now.ownersOf(brokerName);
        if (!named.isEmpty()) {
            return caller != null && named.contains(caller)
                    ? caller
                    : named.iterator().next();
        }
        String claimed = claims.get(brokerName);
        if (claimed != null && now.find(claimed) == null) {
            claims.remove(brokerName, claimed);
            return null;
        }
        return claimed;
    }

    private void refuseOthers(
            String requestName, String brokerName, @Nullable String credential, @Nullable String owner) {
        if (owner != null && !owner.equals(credential)) {
            refusals.increment();
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    requestName + " refused: the broker name[" + Quoted.bounded(brokerName)
                            + "] belongs to another credential; sign with that one, or give the broker another name");
        }
    }
}
