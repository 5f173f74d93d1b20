package io.pharos.console.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.view.OwnView;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lets the brokers verify their users. A verdict is reused briefly; the brokers check every request anyway. Thread-safe. */
public final class ClusterUsers {
    private static final Duration MAX_AGE = Duration.ofSeconds(10);
    private static final int MAX_USERS = 1_000;

    private final AdminClient client;
    private final Cache<String, Credential> verified;

    public ClusterUsers(AdminClient client) {
        this.client = client;
        verified = Caffeine.newBuilder()
                .ticker(client.clock()::monotonicNanos)
                .expireAfterWrite(MAX_AGE)
                .maximumSize(MAX_USERS)
                .build();
    }

    /** Throws if no broker responds, or if one would serve anybody. */
    boolean isValid(Credential user) {
        Credential known = verified.getIfPresent(user.accessKey());
        if (known != null && known.matches(user)) {
            return true;
        }
        AdminClient view = client.viewOf(user);
        Survey<Command> responses = Survey.of(
                client,
                Scope.ALL,
                broker -> view.call(
                        broker.ref().address(),
                        new GetPopConsumers(),
                        ResponseCode.NO_PERMISSION,
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED));
        if (responses.value().isEmpty()) {
            responses.requireComplete();
        }
        responses.value().forEach((broker, response) -> {
            if (response.code() != ResponseCode.NO_PERMISSION
                    && !user.accessKey().equals(response.ext().get(OwnView.FIELD))) {
                throw AdminException.rejected(
                        "users of the cluster cannot log in, because broker " + broker
                                + " does not confirm that it enforces their rights; it needs Pharos with authenticationEnabled and authorizationEnabled, and no accessReportOnly or aclAddressBypass for this host");
            }
        });
        boolean isValid =
                responses.value().values().stream().anyMatch(response -> response.code() == ResponseCode.SUCCESS);
        if (isValid) {
            verified.put(user.accessKey(), user);
        }
        return isValid;
    }

    /** The credential of a user whom a proxy has authenticated. The brokers reveal it only to a server's credential. */
    Optional<Credential> find(String name) {
        Credential known = verified.getIfPresent(name);
        if (known != null) {
            return Optional.of(known);
        }
        Survey<Optional<UserInfo>> found = Survey.of(
                client,
                Scope.ALL,
                broker -> broker.read(
                        UserRequest.of(UserRequest.Kind.GET, name),
                        body -> body.hasRemaining() ? Optional.of(UserInfo.decode(body)) : Optional.<UserInfo>empty()));
        if (found.value().isEmpty()) {
            found.requireComplete();
        }
        return found.value().values().stream()
                .flatMap(Optional::stream)
                .findFirst()
                .map(user -> credential(name, user.password()))
                .filter(this::isValid);
    }

    private static Credential credential(String name, @Nullable String secret) {
        if (secret == null) {
            throw AdminException.rejected(
                    "the console cannot act as the user that the proxy names; start it with --credentials of the brokers' innerClientAuthenticationCredentials");
        }
        return new Credential(name, secret);
    }
}
