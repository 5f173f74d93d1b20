package io.pharos.broker.admin.warmup;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.MalformedFrame;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.frame.SerializeType;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A blocking connection to the broker of a {@link ScratchLoad}. It has little code, so that the JIT compiler spends its time on the
 * broker's. Not thread-safe.
 */
final class ScratchConnection implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final int port;
    private final SerializeType type;
    private final @Nullable Credential user;
    private Socket socket;
    private DataInputStream in;
    private int opaque;

    ScratchConnection(int port, SerializeType type, @Nullable Credential user) throws IOException {
        this.type = type;
        this.user = user;
        this.port = port;
        socket = connect(port);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    private static Socket connect(int port) throws IOException {
        Socket connected = new Socket(InetAddress.getAllByName(ScratchLoad.HOST)[0], port);
        connected.setTcpNoDelay(true);
        connected.setSoTimeout(TIMEOUT_MILLIS);
        return connected;
    }

    /** The JVM would discard compiled code at a real client's first request, unless it has seen new connections. */
    void reconnect() throws IOException {
        socket.close();
        socket = connect(port);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** As {@link #call(List)}. */
    Command call(Request request) throws IOException {
        return call(List.of(request)).get(0);
    }

    /** Sends the requests together, and returns their responses in any order. Throws unless all have succeeded. */
    List<Command> call(List<Request> requests) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (Request plain : requests) {
            Request request = user == null ? plain : new SignedRequest(plain, user);
            frames.writeBytes(FrameCodec.encode(
                    Command.request(request.spec().code(), opaque++, request.toExt(), request.body()), type));
        }
        frames.writeTo(socket.getOutputStream());
        List<Command> responses = new ArrayList<>();
        while (responses.size() < requests.size()) {
            Command response = read();
            if (response.code() != ResponseCode.SUCCESS) {
                throw new IOException(
                        "the scratch broker has responded with code " + response.code() + ": " + response.remark());
            }
            responses.add(response);
        }
        return responses;
    }

    private Command read() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        try {
            return FrameCodec.decode(ByteBuffer.wrap(frame));
        } catch (MalformedFrame malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
