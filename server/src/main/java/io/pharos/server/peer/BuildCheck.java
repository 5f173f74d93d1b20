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
    BROKER(
            "broker",
            new GetBrokerRuntimeInfo(),
            response -> KvTable.decode(response.body()).table()::get),
    NAME_SERVER("name server", new ListFences(), response -> response.ext()::get),
    CONTROLLER("controller", new GetControllerMetadata(), response -> response.ext()::get);

    private final String kind;

    @SuppressWarnings("ImmutableEnumChecker") // The queries are records without components.
    private final Request query;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Function<Command, Function<String, @Nullable String>> fieldsOf;

    /** A request was not sent, because its receiver runs a Pharos release before 1.5. */
    public static final class TooOld extends IOException {
        private static final long serialVersionUID = 1L;

        public TooOld(String refusal) {
            super(refusal);
        }
    }

    BuildCheck(String kind, Request query, Function<Command, Function<String, @Nullable String>> fieldsOf) {
        this.kind = kind;
        this.query = query;
        this.fieldsOf = fieldsOf;
    }

    /** Completes with the refusal of the server at an address, or empty if the server is accepted. Fails without a response. */
    public CompletableFuture<Optional<String>> refusalOf(Peers peers, String address, Duration timeout) {
        return peers.call(address, query, timeout)
                .thenApply(response -> Optional.of(response)
                        .filter(any -> response.code() == ResponseCode.SUCCESS)
                        .map(fieldsOf)
                        .filter(fields -> fields.apply(Build.VERSION_KEY) != null)
                        .filter(fields -> !Build.from(fields).isSupported())
                        .map(fields -> Build.refusalOf(kind + " " + address)));
    }
}
