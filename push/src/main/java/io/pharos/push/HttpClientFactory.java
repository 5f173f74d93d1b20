package io.pharos.push;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.pool.PoolConcurrencyPolicy;
import org.apache.hc.core5.ssl.SSLContexts;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/** Configures Apache HttpClient. Its minimal client has no redirects, retries, cookies or decompression. */
final class HttpClientFactory {
    private static final int MAX_HEADERS = 100;
    private static final int MAX_LINE_BYTES = 16 << 10;

    /** A connection does not outlast this, so that a new address of the host takes effect. */
    private static final TimeValue CONNECTION_LIFETIME = TimeValue.ofMinutes(5);

    /** A server may have closed a connection that has been idle for this long. */
    private static final TimeValue VALIDATE_AFTER = TimeValue.ofMilliseconds(500);

    private HttpClientFactory() {}

    static CloseableHttpClient create(Target target) {
        int connections = target.limits().concurrency();
        return HttpClients.createMinimal(PoolingHttpClientConnectionManagerBuilder.create()
                .setPoolConcurrencyPolicy(PoolConcurrencyPolicy.LAX)
                .setMaxConnPerRoute(connections)
                .setMaxConnTotal(connections)
                .setTlsSocketStrategy(new DefaultClientTlsStrategy(tls(target.authorities())))
                .setConnectionFactory(ManagedHttpClientConnectionFactory.builder()
                        .http1Config(Http1Config.custom()
                                .setMaxHeaderCount(MAX_HEADERS)
                                .setMaxLineLength(MAX_LINE_BYTES)
                                .build())
                        .build())
                // Endpoint ends overdue requests. A read without a timeout needs fewer system calls.
                .setDefaultSocketConfig(SocketConfig.custom()
                        .setTcpNoDelay(true)
                        .setSoKeepAlive(true)
                        .setSoTimeout(Timeout.DISABLED)
                        .build())
                .setDefaultConnectionConfig(ConnectionConfig.custom()
                        .setConnectTimeout(Timeout.of(target.limits().timeout()))
                        .setTimeToLive(CONNECTION_LIFETIME)
                        .setValidateAfterInactivity(VALIDATE_AFTER)
                        .build())
                .build());
    }

    private static SSLContext tls(List<Certificate> authorities) {
        if (authorities.isEmpty()) {
            return SSLContexts.createDefault();
        }
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate authority : authorities) {
                trusted.setCertificateEntry("authority-" + trusted.size(), authority);
            }
            return SSLContexts.custom().loadTrustMaterial(trusted, null).build();
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IllegalStateException("the trusted authorities are unusable: " + unusable.getMessage(), unusable);
        }
    }
}
