package io.pharos.controller;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.internal.CertificateNames;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Mutual TLS for Ratis. A controller presents the same certificate as a server and as a client. */
final class RaftTls {
    private static final Logger LOG = LoggerFactory.getLogger(RaftTls.class);

    private RaftTls() {}

    /** Null if the Raft port uses plaintext. */
    static @Nullable GrpcTlsConfig of(Settings config, Clock clock, LogLimiter logLimiter) throws IOException {
        if (!config.get(ControllerKeys.RAFT_TLS)) {
            return null;
        }
        RaftCertificates certificates = new RaftCertificates(config, clock);
        List<String> protocols = list(config.get(ServerKeys.TLS_PROTOCOLS));
        List<String> ciphers = list(config.get(ServerKeys.TLS_CIPHERS));
        GrpcTlsConfig.Builder tls = GrpcTlsConfig.newBuilder()
                .setSslProvider(SslProvider.JDK)
                .setMutualTls(true)
                .setProtocols(protocols.isEmpty() ? List.of("TLSv1.3", "TLSv1.2") : protocols)
                .setKeyManager(new Keys(certificates))
                .setTrustManager(new Trust(
                        certificates,
                        Set.copyOf(config.names(ControllerKeys.PEER_CERTIFICATES)),
                        config.get(ServerKeys.TLS_VERIFY_HOST_NAME),
                        logLimiter));
        return (ciphers.isEmpty() ? tls : tls.setCipherSuites(ciphers)).build();
    }

    private static List<String> list(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Delegates to the current key. */
    private static final class Keys extends X509ExtendedKeyManager {
        private final RaftCertificates certificates;

        Keys(RaftCertificates certificates) {
            this.certificates = certificates;
        }

        private X509ExtendedKeyManager current() {
            return certificates.current().keys();
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return current().getClientAliases(keyType, issuers);
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return current().getServerAliases(keyType, issuers);
        }

        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return current().chooseClientAlias(keyTypes, issuers, socket);
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return current().chooseServerAlias(keyType, issuers, socket);
        }

        @Override
        public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return current().chooseEngineClientAlias(keyTypes, issuers, engine);
        }

        @Override
        public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return current().chooseEngineServerAlias(keyType, issuers, engine);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return current().getCertificateChain(alias);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return current().getPrivateKey(alias);
        }
    }

    /**
     * Checks the issuer and the certificate's names in both directions. gRPC's host name check applies only if it is
     * wanted.
     */
    private static final class Trust extends X509ExtendedTrustManager {
        private final RaftCertificates certificates;
        private final Set<String> names;
        private final boolean verifyHostName;
        private final LogLimiter logLimiter;

        @FunctionalInterface
        private interface Check {
            void by(X509ExtendedTrustManager trust) throws CertificateException;
        }

        Trust(RaftCertificates certificates, Set<String> names, boolean verifyHostName, LogLimiter logLimiter) {
            this.certificates = certificates;
            this.names = names;
            this.verifyHostName = verifyHostName;
            this.logLimiter = logLimiter;
        }

        /** A resumed session skips these checks, so it would admit a peer whose authority has since been removed. */
        private static void preventResumption(SSLEngine engine) {
            engine.getHandshakeSession().invalidate();
        }

        private void check(X509Certificate[] chain, Check check) throws CertificateException {
            try {
                check.by(certificates.current().trust());
                if (!names.isEmpty() && Collections.disjoint(names, CertificateNames.of(chain[0]))) {
                    throw new CertificateException("it has none of the names in controllerPeerCertificates");
                }
            } catch (CertificateException refused) {
                if (logLimiter.allows()) {
                    LOG.warn(
                            "certificate of a Raft peer refused subject=[{}] reason=[{}]",
                            Quoted.bounded(chain[0].getSubjectX500Principal().getName()),
                            Quoted.bounded(String.valueOf(refused.getMessage())));
                }
                throw refused;
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain, trust -> trust.checkClientTrusted(chain, authType));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain, trust -> trust.checkClientTrusted(chain, authType, socket));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            preventResumption(engine);
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain, trust -> trust.checkServerTrusted(chain, authType));
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain, trust -> trust.checkServerTrusted(chain, authType, socket));
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            preventResumption(engine);
            if (verifyHostName) {
                check(chain, trust -> trust.checkServerTrusted(chain, authType, engine));
            } else {
                checkServerTrusted(chain, authType);
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return certificates.current().trust().getAcceptedIssuers();
        }
    }
}
