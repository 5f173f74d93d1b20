package io.pharos.server.peer;

import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.GetControllerMetadata;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.route.KvTable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Queries the build of another server, for the requests in which Pharos 1.5 and the releases before it look the same. Only a
 * server that reports an {@linkplain Build#isSupported unsupported} build is refused. Apache RocketMQ's servers report no build, and
 * neither does a server that denies the query.
 */
public enum BuildCheck {
    BROKER("broker"),
    NAME_SERVER("name server"),
    CONTROLLER("controller");

    private final String kind;

    /** A request was not sent, because its receiver runs a Pharos release before 1.5. */
    public static final class TooOld extends IOException {
        private static final long serialVersionUID = 1L;

        public TooOld(String refusal) {
            super(refusal);
        }
    }

    BuildCheck(String kind) {
        this.kind = kind;
    }

    /** Completes with the refusal of the server at an address, or empty if the server is accepted. Fails without a response. */
    public CompletableFuture<Optional<String>> refusalOf(Peers peers, String address, Duration timeout) {
        Request query = switch (this) {
            case BROKER -> new GetBrokerRuntimeInfo();
            case NAME_SERVER -> new ListFences();
            case CONTROLLER -> new GetControllerMetadata();
        };
        return peers.call(address, query, timeout)
                .thenApply(response -> reportsUnsupportedBuild(response)
                        ? Optional.of(Build.refusalOf(kind + " " + address))
                        : Optional.empty());
    }

    private boolean reportsUnsupportedBuild(Command response) {
        if (response.code() != ResponseCode.SUCCESS) {
            return false;
        }
        Function<String, @Nullable String> fields = response.ext()::get;
        if (this == BROKER) {
            Map<String, String> runtimeInfo = KvTable.decode(response.body()).table();
            fields = runtimeInfo::get;
        }
        return fields.apply(Build.VERSION_KEY) != null && !Build.from(fields).isSupported();
    }
}
