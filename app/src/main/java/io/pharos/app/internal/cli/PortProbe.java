package io.pharos.app.internal.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.NameServerFault;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds out what listens at an address that a command has mistaken for a name server. */
final class PortProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String HTTP_REQUEST = "HEAD / HTTP/1.0\r\n\r\n";
    private static final String HTTP_RESPONSE = "HTTP/";

    /** An HTTP/2 server starts with a SETTINGS frame, whose type follows three bytes of length. */
    private static final Pattern HTTP2_SETTINGS = Pattern.compile("\\x00\\x00.\\x04\\x00", Pattern.DOTALL);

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

    /** Null if it may be a name server. */
    private static @Nullable String identify(String address) {
        int colon = address.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    (int) TIMEOUT.toMillis());
            socket.setSoTimeout((int) TIMEOUT.toMillis());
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
