package io.pharos.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslHandler;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.FrontEndCaller;
import io.pharos.protocol.auth.Credential;
import io.pharos.remoting.internal.PortGuard;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The client of one HTTP request. Thread-safe. */
final class HttpCaller extends FrontEndCaller {
    private final PortGuard.Peer peer;
    private final @Nullable String accessKey;
    private final @Nullable Credential credential;

    private HttpCaller(PortGuard.Peer peer, @Nullable String accessKey, @Nullable Credential credential) {
        super(peer);
        this.peer = peer;
        this.accessKey = accessKey;
        this.credential = credential;
    }

    /** Compares the secret in the headers with the user's. The broker decides what a wrong one means. */
    static HttpCaller of(PortGuard.Peer peer, HttpHeaders headers, BrokerCore core) {
        String header = headers.get(HttpHeaderNames.AUTHORIZATION);
        if (!BasicAuthentication.isUsedIn(header)) {
            return new HttpCaller(peer, null, null);
        }
        if (!usesTls(peer) && !isLoopback(peer.channel().remoteAddress())) {
            throw ProblemCode.TLS_REQUIRED.because(
                    "the request has a secret in plain text, and does not come from loopback");
        }
        Credential claimed = BasicAuthentication.parse(header);
        Credential verified = core.credentials(claimed.accessKey()).stream()
                .filter(claimed::matches)
                .findFirst()
                .orElse(null);
        return new HttpCaller(peer, claimed.accessKey(), verified);
    }

    static boolean usesTls(PortGuard.Peer peer) {
        return peer.channel().pipeline().get(SslHandler.class) != null;
    }

    static boolean isLoopback(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress().isLoopbackAddress();
    }

    @Override
    public @Nullable String claimedAccessKey() {
        return accessKey;
    }

    @Override
    public @Nullable Credential credential() {
        return credential;
    }

    /** The same for all requests of a host, because a client may open a connection for each. */
    @Override
    public String clientId() {
        return "http@" + host();
    }

    @Override
    public Executor eventLoop() {
        return peer.channel().eventLoop();
    }

    @Override
    public boolean isStateless() {
        return true;
    }

    /** A closed connection is no crash: PHP closes one after each request. */
    @Override
    public boolean isPeerConnected() {
        return true;
    }

    @Override
    public HttpCaller detached() {
        return new HttpCaller(peer, accessKey, credential);
    }
}
