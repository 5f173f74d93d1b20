package io.pharos.interop.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Relays connections to a database, and cuts them at chosen statements. A driver writes one statement at a time. */
final class CuttingRelay implements AutoCloseable {
    private static final Pattern COMMIT = Pattern.compile("(?i)(?<![a-z_])commit(?![a-z_])");

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger cuts = new AtomicInteger();
    private final int serverPort;
    private volatile Function<String, Cut> rule = statement -> Cut.NONE;

    enum Cut {
        NONE,
        /** The server never gets the statement. */
        BEFORE,
        /** The server runs it, and the client gets no response. */
        AFTER,
        /** The server gets it only after the client has timed out. */
        LATE
    }

    private interface Io {
        void run() throws IOException;
    }

    CuttingRelay(int serverPort) throws IOException {
        this.serverPort = serverPort;
        inBackground(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                inBackground(() -> serve(client));
            }
        });
    }

    static boolean isCommit(String statement) {
        return COMMIT.matcher(statement).find();
    }

    int port() {
        return listener.getLocalPort();
    }

    int cuts() {
        return cuts.get();
    }

    /** The rule gets the text of each statement, on several threads. */
    void cutBy(Function<String, Cut> value) {
        rule = value;
    }

    private static void inBackground(Io work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException closed) {
                        // Either side may end a connection at any time.
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(Socket client) throws IOException {
        try (client) {
            sockets.add(client);
            Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            inBackground(() -> {
                try (client;
                        server) {
                    server.getInputStream().transferTo(client.getOutputStream());
                }
            });
            try {
                forwardStatements(client, server.getOutputStream());
            } finally {
                // The server still reads what was sent, and then ends the session.
                server.shutdownOutput();
            }
        } finally {
            sockets.remove(client);
        }
    }

    private void forwardStatements(Socket client, OutputStream server) throws IOException {
        InputStream statements = client.getInputStream();
        byte[] buffer = new byte[1 << 16];
        for (int length = statements.read(buffer); length > 0; length = statements.read(buffer)) {
            Cut cut = rule.apply(new String(buffer, 0, length, ISO_8859_1));
            if (cut != Cut.NONE) {
                cuts.incrementAndGet();
                if (cut == Cut.LATE) {
                    statements.transferTo(OutputStream.nullOutputStream());
                }
                client.close();
            }
            if (cut != Cut.BEFORE) {
                server.write(buffer, 0, length);
            }
            if (cut != Cut.NONE) {
                return;
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
