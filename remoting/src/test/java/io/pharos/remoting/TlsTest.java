package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.pharos.base.Clock;
import io.pharos.remoting.internal.TlsFiles;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import io.pharos.testkit.TestCertificate;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsTest {
    @TempDir
    Path directory;

    private static void echo(Rig rig, @Nullable TlsClientConfig tls) throws Exception {
        RemotingClientConfig config =
                tls == null ? RemotingClientConfig.DEFAULT : RemotingClientConfig.DEFAULT.withTls(tls);
        try (RemotingClient client = new RemotingClient("tls-client", config, Clock.system(), rig.scheduler)) {
            assertThat(Ping.textOf(client.call(rig.address, Ping.echo("secure"), Duration.ofSeconds(50))
                            .get(60, TimeUnit.SECONDS)))
                    .isEqualTo("secure");
        }
    }

    private static void refused(Rig rig, @Nullable TlsClientConfig tls) {
        assertThatThrownBy(() -> echo(rig, tls)).hasCauseInstanceOf(IOException.class);
    }

    private TlsConfig config(TlsMode mode, TestCertificate certificate) {
        return TlsConfig.of(mode, certificate.certificate(), certificate.key());
    }

    @Test
    void permissiveServesPlainAndTlsPeersOnOnePort() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory, "a");
        try (Rig rig = new Rig(config -> config.tls(config(TlsMode.PERMISSIVE, certificate)))) {
            echo(rig, null);
            echo(rig, TlsClientConfig.trustingAnybody());
        }
    }

    @Test
    void servesASelfSignedCertificateWhenNoneIsConfigured() throws Exception {
        try (Rig rig = new Rig(config -> config.tls(TlsConfig.of(TlsMode.PERMISSIVE)))) {
            echo(rig, null);
            echo(rig, TlsClientConfig.trustingAnybody());
            refused(rig, new TlsClientConfig(true, null, null, null, null, List.of(), List.of()));
        }
    }

    @Test
    void anyServerNameIsAccepted() throws Exception {
        SSLContext trusting = SSLContext.getInstance("TLS");
        trusting.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (Rig rig = new Rig(config -> config.tls(TlsConfig.of(TlsMode.PERMISSIVE)))) {
            int port = Integer.parseInt(rig.address.substring(rig.address.lastIndexOf(':') + 1));
            for (String name : List.of("broker_a", "127.0.0.1:8081;127.0.0.1:8091")) {
                try (SSLSocket socket = (SSLSocket) trusting.getSocketFactory().createSocket("127.0.0.1", port)) {
                    SSLParameters parameters = socket.getSSLParameters();
                    parameters.setServerNames(
                            List.of(new SNIServerName(0, name.getBytes(StandardCharsets.US_ASCII)) {}));
                    socket.setSSLParameters(parameters);
                    socket.startHandshake();
                    assertThat(socket.getSession().getPeerCertificates()).hasSize(1);
                }
            }
        }
    }

    @Test
    void aPreparedCertificateIsReadyForTheFirstClient() throws Exception {
        TlsContexts contexts = TlsContexts.ofServer(
                TlsConfig.of(TlsMode.PERMISSIVE), Clock.system(), new ManualScheduler(new ManualClock()), task -> {});

        contexts.prepare().get(60, TimeUnit.SECONDS);

        assertThat(contexts.current()).isCompleted();
    }

    @Test
    void expiredCertificateDoesNotReplaceAValidOne() throws Exception {
        Instant end = Instant.parse("2100-01-01T00:00:00Z");
        ManualScheduler scheduler = new ManualScheduler(new ManualClock());
        TlsConfig files = config(TlsMode.PERMISSIVE, TestCertificate.create(directory, "a", end));
        TlsContexts contexts = TlsContexts.ofServer(files, Clock.system(), scheduler, task -> {});

        TestCertificate.create(directory, "a", Instant.parse("2021-01-01T00:00:00Z"));
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(contexts.expiry()).contains(end);

        TestCertificate.create(directory, "a", end.plusSeconds(1));
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(contexts.expiry()).contains(end.plusSeconds(1));
    }

    @Test
    void expiryCoversTheChainAndTheLastAuthority() throws Exception {
        Instant end = Instant.parse("2100-01-01T00:00:00Z");
        TestCertificate own = TestCertificate.create(directory, "own", end);
        Path early =
                TestCertificate.create(directory, "early", end.minusSeconds(9)).certificate();
        Path trust = Files.copy(early, directory.resolve("trust.pem"));
        var source = new TlsFiles.Source(own.certificate(), own.key(), null, trust);
        TlsFiles<String> files = new TlsFiles<>(source, Clock.system(), (key, authorities) -> "");
        assertThat(files.expiry()).contains(end.minusSeconds(9));

        Files.write(trust, Files.readAllBytes(own.certificate()), StandardOpenOption.APPEND);
        files.refresh();
        assertThat(files.expiry()).contains(end);

        Files.write(own.certificate(), Files.readAllBytes(early), StandardOpenOption.APPEND);
        files.refresh();
        assertThat(files.expiry()).contains(end.minusSeconds(9));
    }

    @Test
    void futureCertificateIsServedFromItsStart() throws Exception {
        Instant end = Instant.parse("2100-01-01T00:00:00Z");
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        TlsConfig files = config(TlsMode.PERMISSIVE, TestCertificate.create(directory, "a", end));
        TlsContexts contexts = TlsContexts.ofServer(files, clock, scheduler, task -> {});

        TestCertificate.create(directory, "a", Instant.ofEpochMilli(clock.wallMillis() + 10_000), end.plusSeconds(1));
        scheduler.advance(Duration.ofSeconds(8));
        assertThat(contexts.expiry()).contains(end);

        scheduler.advance(Duration.ofSeconds(3));
        assertThat(contexts.expiry()).contains(end.plusSeconds(1));
    }

    @Test
    void runningClientUsesRenewedFilesAndSurvivesMissingOnes() throws Exception {
        TestCertificate first = TestCertificate.create(directory, "a");
        TlsClientConfig files =
                TlsClientConfig.trusting(first.certificate()).withCertificate(first.certificate(), first.key());
        ManualScheduler scheduler = new ManualScheduler(new ManualClock());
        try (RemotingClient client = new RemotingClient(
                "tls-client", RemotingClientConfig.DEFAULT.withTls(files), Clock.system(), scheduler)) {
            TestCertificate renewed = TestCertificate.create(directory, "a");
            TlsConfig mutual = new TlsConfig(
                    TlsMode.ENFORCING,
                    renewed.certificate(),
                    renewed.key(),
                    null,
                    TlsClientAuth.REQUIRE,
                    renewed.certificate(),
                    List.of(),
                    List.of());
            try (Rig one = new Rig(config -> config.tls(mutual));
                    Rig two = new Rig(config -> config.tls(mutual))) {
                for (Rig server : List.of(one, two)) {
                    assertThat(Ping.textOf(client.call(server.address, Ping.echo("secure"), Duration.ofSeconds(50))
                                    .get(60, TimeUnit.SECONDS)))
                            .isEqualTo("secure");
                    Files.deleteIfExists(renewed.key());
                }
            }
        }
    }

    @Test
    void peerOfARemovedAuthorityCannotResumeItsSession() throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        TestCertificate former = TestCertificate.create(directory, "former");
        Path trusted = Files.copy(former.certificate(), directory.resolve("trusted.pem"));
        TlsConfig mutual = new TlsConfig(
                TlsMode.ENFORCING,
                server.certificate(),
                server.key(),
                null,
                TlsClientAuth.REQUIRE,
                trusted,
                List.of(),
                List.of());
        ManualScheduler scheduler = new ManualScheduler(new ManualClock());
        TlsContexts contexts = TlsContexts.ofServer(mutual, Clock.system(), scheduler, task -> {});
        SslContext peer = TlsContexts.ofClient(
                        TlsClientConfig.trustingAnybody().withCertificate(former.certificate(), former.key()),
                        Clock.system())
                .get();
        assertThat(connects(peer, contexts.current().get())).isTrue();

        Files.copy(server.certificate(), trusted, StandardCopyOption.REPLACE_EXISTING);
        scheduler.advance(Duration.ofSeconds(1));

        assertThat(connects(peer, contexts.current().get())).isFalse();
    }

    /** Runs a handshake in memory. The client offers its last session with this server. */
    private static boolean connects(SslContext client, SslContext server) {
        SslHandler accepting = server.newHandler(ByteBufAllocator.DEFAULT);
        EmbeddedChannel inbound = new EmbeddedChannel(accepting);
        EmbeddedChannel outbound = new EmbeddedChannel(client.newHandler(ByteBufAllocator.DEFAULT, "server", 1));
        try {
            while (!outbound.outboundMessages().isEmpty()
                    || !inbound.outboundMessages().isEmpty()) {
                EmbeddedChannel from = outbound.outboundMessages().isEmpty() ? inbound : outbound;
                (from.equals(inbound) ? outbound : inbound).writeInbound(from.<Object>readOutbound());
            }
            return accepting.handshakeFuture().isSuccess();
        } catch (DecoderException refused) {
            return false;
        } finally {
            inbound.releaseOutbound();
            outbound.releaseOutbound();
        }
    }

    @Test
    void enforcingClosesPlainPeers() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory, "a");
        try (Rig rig = new Rig(config -> config.tls(config(TlsMode.ENFORCING, certificate)))) {
            echo(rig, TlsClientConfig.trustingAnybody());
            refused(rig, null);
            assertThat(rig.events.refusals).containsExactly(RemotingObserver.Refusal.TLS_MODE);
        }
    }

    @Test
    void disabledClosesTlsPeers() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory, "a");
        try (Rig rig = new Rig(config -> config.tls(config(TlsMode.DISABLED, certificate)))) {
            echo(rig, null);
            refused(rig, TlsClientConfig.trustingAnybody());
        }
    }

    @Test
    void requiredClientCertificateIsVerified() throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        TestCertificate client = TestCertificate.create(directory, "client");
        TestCertificate stranger = TestCertificate.create(directory, "stranger");
        TlsConfig config = new TlsConfig(
                TlsMode.ENFORCING,
                server.certificate(),
                server.encryptedKey("secret"),
                "secret",
                TlsClientAuth.REQUIRE,
                client.certificate(),
                List.of(),
                List.of());
        try (Rig rig = new Rig(builder -> builder.tls(config))) {
            echo(rig, TlsClientConfig.trustingAnybody().withCertificate(client.certificate(), client.key()));
            refused(rig, TlsClientConfig.trustingAnybody());
            refused(rig, TlsClientConfig.trustingAnybody().withCertificate(stranger.certificate(), stranger.key()));
        }
    }

    @Test
    void clientTrustsOnlyTheConfiguredAuthorities() throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        TestCertificate stranger = TestCertificate.create(directory, "stranger");
        try (Rig rig = new Rig(config -> config.tls(config(TlsMode.ENFORCING, server)))) {
            echo(rig, TlsClientConfig.trusting(server.certificate()));
            refused(rig, TlsClientConfig.trusting(stranger.certificate()));
            TlsClientConfig authoritiesOfTheJdk =
                    new TlsClientConfig(true, null, null, null, null, List.of(), List.of());
            refused(rig, authoritiesOfTheJdk);
            TlsClientConfig unused =
                    new TlsClientConfig(false, stranger.certificate(), null, null, null, List.of(), List.of());
            echo(rig, unused);
        }
    }

    @Test
    void clientUsesTheConfiguredVersionsAndCiphers() throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        TlsConfig only13 = new TlsConfig(
                TlsMode.ENFORCING,
                server.certificate(),
                server.key(),
                null,
                TlsClientAuth.NONE,
                null,
                List.of("TLSv1.3"),
                List.of("TLS_AES_128_GCM_SHA256"));
        try (Rig rig = new Rig(config -> config.tls(only13))) {
            echo(rig, TlsClientConfig.trustingAnybody());
            refused(rig, restricted("TLSv1.2", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"));
            refused(rig, restricted("TLSv1.3", "TLS_AES_256_GCM_SHA384"));
            echo(rig, restricted("TLSv1.3", "TLS_AES_128_GCM_SHA256"));
        }
    }

    private static TlsClientConfig restricted(String protocol, String cipher) {
        return new TlsClientConfig(false, null, null, null, null, List.of(protocol), List.of(cipher));
    }

    @Test
    void unusableClientFilesAreReportedAtStartup() throws Exception {
        TestCertificate own = TestCertificate.create(directory, "own");
        TestCertificate other = TestCertificate.create(directory, "other");
        Path missing = directory.resolve("missing.pem");
        try (Rig rig = new Rig()) {
            for (TlsClientConfig unusable : List.of(
                    new TlsClientConfig(false, null, own.certificate(), null, null, List.of(), List.of()),
                    new TlsClientConfig(false, null, null, own.key(), null, List.of(), List.of()),
                    TlsClientConfig.trustingAnybody().withCertificate(own.certificate(), other.key()),
                    TlsClientConfig.trusting(missing),
                    TlsClientConfig.trusting(own.key()))) {
                assertThatThrownBy(() -> echo(rig, unusable))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("TLS files of TlsClientConfig");
            }
        }
    }

    @Test
    void nothingAfterAMalformedFrameIsRead() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory, "a");
        try (Rig rig = new Rig(config -> config.tls(config(TlsMode.ENFORCING, certificate)));
                GatheringSocket plain = new GatheringSocket(rig.server.port());
                Raw raw = new Raw(TestCertificate.trustingFactory(certificate)
                        .createSocket(plain, "localhost", plain.getPort(), true))) {
            raw.send(Raw.echo(1));
            assertThat(raw.read().opaque()).isEqualTo(1);
            plain.gather();
            raw.send(new byte[] {-1, -1, -1, -1});
            raw.send(Raw.echo(2));
            plain.sendGathered();
            assertThat(raw.isClosedByServer()).isTrue();
            assertThat(rig.events.results).containsExactly(0);
        }
    }

    @Test
    void aChangedCertificateIsUsedForNewConnectionsAndABrokenOneIsNot() throws Exception {
        TestCertificate old = TestCertificate.create(directory, "old");
        TestCertificate fresh = TestCertificate.create(directory, "fresh");
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        Path certificate = Files.copy(old.certificate(), directory.resolve("used.pem"));
        Path key = Files.copy(old.key(), directory.resolve("used.key"));
        TlsConfig config = TlsConfig.of(TlsMode.ENFORCING, certificate, key);
        try (Rig rig = new Rig(builder -> builder.tls(config).drainTime(Duration.ZERO), clock, scheduler)) {
            SSLSocketFactory factory = TestCertificate.trustingFactory(old, fresh);
            assertThat(served(factory, rig)).contains("old");

            Files.copy(fresh.certificate(), certificate, StandardCopyOption.REPLACE_EXISTING);
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(served(factory, rig)).as("the key does not fit yet").contains("old");

            Files.copy(fresh.key(), key, StandardCopyOption.REPLACE_EXISTING);
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(served(factory, rig)).contains("fresh");

            Files.writeString(certificate, "rubbish");
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(served(factory, rig)).contains("fresh");
        }
    }

    private static String served(SSLSocketFactory factory, Rig rig) throws IOException {
        try (SSLSocket socket = (SSLSocket) factory.createSocket("localhost", rig.server.port())) {
            SSLSession session = socket.getSession();
            return ((X509Certificate) session.getPeerCertificates()[0])
                    .getSubjectX500Principal()
                    .getName();
        }
    }

    /** Sends several writes, which are TLS records of their own, as one. */
    private static final class GatheringSocket extends Socket {
        private @Nullable ByteArrayOutputStream gathered;

        GatheringSocket(int port) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
        }

        void gather() {
            gathered = new ByteArrayOutputStream();
        }

        void sendGathered() throws IOException {
            byte[] all = gathered == null ? new byte[0] : gathered.toByteArray();
            gathered = null;
            super.getOutputStream().write(all);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    if (gathered != null) {
                        gathered.write(bytes, offset, length);
                    } else {
                        out.write(bytes, offset, length);
                    }
                }
            };
        }
    }
}
