package io.pharos.app.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.NameServerFault;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Finds out what listens at an address that a command has mistaken for a name server. */
final class PortProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String HTTP_REQUEST = "HEAD / HTTP/1.0\r\n\r\n";
    private static final String HTTP_RESPONSE = "HTTP/";

    /** An HTTP/2 server starts with a SETTINGS frame, whose type follows three bytes of length. */
    private static final Pattern HTTP2_SETTINGS = Pattern.compile("\\x00\\x00.\\x04\\x00", Pattern.DOTALL);

    private static final int TLS_HANDSHAKE = 0x16;

    private static final String REMEDY = "; give a name server's address with -n; its default port is 9876";

    private PortProbe() {}

    /** What is at each address of a client's name servers; empty if one of them may be a name server. */
    static Optional<String> explain(AdminClient client) {
        List<NameServerFault> faults = client.nameServerFaults();
        List<String> findings = new ArrayList<>();
        for (NameServerFault fault : faults) {
            String address = client.nameServers().get(findings.size());
            String finding = switch (fault) {
                case OTHER_SERVER -> address + " is a broker or a controller, not a name server";
                case NO_CONNECTION -> "no name server listens at " + address + " ('pharos standalone' starts one)";
                case CLOSED -> identify(address);
            };
            if (finding == null) {
                return Optional.empty();
            }
            findings.add(finding);
        }
        return faults.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", findings) + REMEDY);
    }

    /** The first name server that has closed a connection and speaks TLS. It requires TLS, if the connection had none. */
    static Optional<String> findTlsServer(AdminClient client) {
        List<NameServerFault> faults = client.nameServerFaults();
        return IntStream.range(0, faults.size())
                .filter(i -> faults.get(i) == NameServerFault.CLOSED)
                .mapToObj(client.nameServers()::get)
                .filter(PortProbe::speaksTls)
                .findFirst();
    }

    /** Only the first byte of the response is read, so no certificate is trusted. */
    private static boolean speaksTls(String address) {
        try (Socket socket = connect(address)) {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            return socket.getInputStream().read() == TLS_HANDSHAKE;
        } catch (IOException | GeneralSecurityException unknown) {
            return false;
        }
    }

    private static Socket connect(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        Socket socket = new Socket();
        try {
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    (int) TIMEOUT.toMillis());
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            return socket;
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }

    /** Null if it may be a name server. */
    private static @Nullable String identify(String address) {
        try (Socket socket = connect(address)) {
            socket.getOutputStream().write(HTTP_REQUEST.getBytes(ISO_8859_1));
            String start = new String(socket.getInputStream().readNBytes(HTTP_RESPONSE.length()), ISO_8859_1);
            if (start.equals(HTTP_RESPONSE)) {
                return address
                        + " serves HTTP, as the console, the metrics and the HTTP API do, and is not a name server";
            }
            return HTTP2_SETTINGS.matcher(start).matches() ? address + " serves gRPC, and is not a name server" : null;
        } catch (IOException unknown) {
            return null;
        }
    }
}
