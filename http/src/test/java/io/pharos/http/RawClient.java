package io.pharos.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A connection on which a test writes what the JDK's client would not. */
record RawClient(Socket socket) implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    RawClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(60_000);
    }

    /** The head of a POST. */
    static String head(String path, long length, String... headers) {
        return "POST " + path + " HTTP/1.1\r\nContent-Length: " + length + "\r\n"
                + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining()) + "\r\n";
    }

    static String post(String path, String body, String... headers) {
        return head(path, body.length(), headers) + body;
    }

    /** The response to a request on a new connection. */
    static String exchange(int port, String request) throws IOException {
        try (RawClient client = new RawClient(port)) {
            return client.write(request).read();
        }
    }

    /** Writes each character as one byte. */
    RawClient write(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return this;
    }

    String readHead() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException("the connection has closed after: " + head);
            }
            head.append((char) next);
        }
        return head.toString();
    }

    /** The next response or request, with its head. */
    String read() throws IOException {
        String head = readHead();
        Matcher length = LENGTH.matcher(head);
        return head
                + new String(
                        socket.getInputStream().readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0),
                        UTF_8);
    }

    boolean isAtEnd() throws IOException {
        return socket.getInputStream().read() < 0;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
