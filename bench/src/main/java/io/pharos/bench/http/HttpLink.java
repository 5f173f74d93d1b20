package io.pharos.bench.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.pharos.bench.process.Machine;
import io.pharos.protocol.json.Json;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A blocking HTTP/1.1 connection. The JDK's client would cost more CPU than the servers that it measures. */
final class HttpLink implements Closeable {
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final Socket socket;
    private final EmbeddedChannel decoder =
            new EmbeddedChannel(new HttpResponseDecoder(), new HttpObjectAggregator(MAX_RESPONSE_BYTES));
    private final byte[] buffer = new byte[32 << 10];

    HttpLink(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Machine.TIMEOUT.toMillis());
    }

    /** Encodes a POST. The body must be ASCII, and each header must end with CRLF. */
    byte[] request(String path, String headers, String body) {
        return ("POST " + path + " HTTP/1.1\r\nHost: 127.0.0.1:" + socket.getPort() + "\r\n" + headers
                        + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(US_ASCII);
    }

    /** Returns the strings in the response's fields of this name, at any depth. Throws unless its status is 200. */
    List<String> call(byte[] request, String field) throws IOException {
        socket.getOutputStream().write(request);
        while (decoder.inboundMessages().isEmpty()) {
            int count = socket.getInputStream().read(buffer);
            if (count < 0) {
                throw new EOFException("the server has closed the connection");
            }
            decoder.writeInbound(Unpooled.copiedBuffer(buffer, 0, count));
        }
        FullHttpResponse response = decoder.readInbound();
        try {
            if (response.status().code() != 200) {
                throw new IOException(
                        response.status() + ": " + response.content().toString(UTF_8));
            }
            byte[] body = ByteBufUtil.getBytes(response.content());
            return Json.readStart("response", body, json -> stringsOf(field, json));
        } finally {
            response.release();
        }
    }

    private static List<String> stringsOf(String field, JsonParser json) throws IOException {
        List<String> values = new ArrayList<>();
        for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
            if (token == JsonToken.VALUE_STRING && field.equals(json.currentName())) {
                values.add(json.getText());
            }
        }
        return values;
    }

    @Override
    public void close() throws IOException {
        decoder.finishAndReleaseAll();
        socket.close();
    }
}
