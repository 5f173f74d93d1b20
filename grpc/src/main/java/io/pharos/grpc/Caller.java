package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import io.grpc.Metadata;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.FrontEndCaller;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The client of one gRPC call. Thread-safe. */
final class Caller extends FrontEndCaller {
    private static final Metadata.Key<String> CLIENT_ID = header("x-mq-client-id");
    private static final Metadata.Key<String> DATE = header("x-mq-date-time");
    private static final Metadata.Key<String> AUTHORIZATION = header("authorization");
    private static final Metadata.Key<String> LANGUAGE = header("x-mq-language");
    private static final Metadata.Key<String> VERSION = header("x-mq-client-version");
    private static final int MAX_CLIENT_ID_CHARS = 255;

    private final PeerConnection connection;
    private final String clientId;
    private final @Nullable String language;
    private final @Nullable String version;
    private final @Nullable String accessKey;
    private final @Nullable Credential credential;

    Caller(PeerConnection connection, Metadata headers, BrokerCore core) {
        super(connection.peer());
        this.connection = connection;
        clientId = Objects.requireNonNullElse(headers.get(CLIENT_ID), "");
        language = headers.get(LANGUAGE);
        version = headers.get(VERSION);
        AuthorizationHeader signed = AuthorizationHeader.parse(headers.get(AUTHORIZATION));
        if (signed == null) {
            accessKey = null;
            credential = null;
            return;
        }
        accessKey = signed.accessKey();
        String date = headers.get(DATE);
        byte[] signature = HexFormat.of().parseHex(signed.signature());
        credential =
                date == null ? null : connection.signatures().signerOf(date, signature, core.credentials(accessKey));
    }

    /** The same client after its call has ended. */
    private Caller(Caller call) {
        super(call.connection.peer());
        connection = call.connection;
        clientId = call.clientId;
        language = call.language;
        version = call.version;
        accessKey = call.accessKey;
        credential = call.credential;
    }

    private static Metadata.Key<String> header(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /** Applies the broker's access rules and rate limits. */
    void admit(BrokerCore core) {
        String limited = connection.peer().rateRefusal();
        if (limited != null) {
            throw new ApiException(Code.TOO_MANY_REQUESTS, limited);
        }
        try {
            core.authenticate(this);
        } catch (RequestFailed refusal) {
            if (refusal.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
                throw new ApiException(Code.INTERNAL_SERVER_ERROR, refusal.remark());
            }
            connection.refused();
            throw new ApiException(Code.UNAUTHORIZED, refusal.remark());
        }
        connection.admitted().set(true);
        if (clientId.isBlank() || clientId.length() > MAX_CLIENT_ID_CHARS) {
            throw new ApiException(
                    Code.CLIENT_ID_REQUIRED,
                    "the header x-mq-client-id must have 1 to " + MAX_CLIENT_ID_CHARS + " characters");
        }
    }

    @Override
    public @Nullable String claimedAccessKey() {
        return accessKey;
    }

    @Override
    public @Nullable Credential credential() {
        return credential;
    }

    @Override
    public Executor eventLoop() {
        return connection.eventLoop();
    }

    @Override
    public boolean isStateless() {
        return false;
    }

    @Override
    public String clientId() {
        return clientId;
    }

    Sdk sdk() {
        return Sdk.ofHeaders(language, version);
    }

    /** Identifies its session. A client that names the id of another user's client gets a session of its own. */
    String sessionKey() {
        return credential == null ? clientId : credential.accessKey() + "\n" + clientId;
    }

    PeerConnection connection() {
        return connection;
    }

    @Override
    public Caller detached() {
        return new Caller(this);
    }

    @Override
    public boolean isPeerConnected() {
        return connection.peer().channel().isActive();
    }
}
