package io.pharos.bench.load;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.MalformedFrame;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.frame.SerializeType;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** A blocking connection to a broker that sends JSON headers, as Apache's clients do. Owned by one thread. */
public final class BlockingConnection implements Closeable {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int WINDOW = 128;

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private int opaque;

    public BlockingConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    public Command call(Request request) throws IOException {
        write(request);
        out.flush();
        return read();
    }

    /** Repeats the request while the broker is busy, and fails on any other error. */
    public Command callChecked(Request request) throws IOException {
        Command response = call(request);
        while (response.code() == ResponseCode.SYSTEM_BUSY) {
            response = call(request);
        }
        return checked(response);
    }

    public void oneWay(Request request) throws IOException {
        out.write(FrameCodec.encode(
                Command.oneWay(request.spec().code(), ++opaque, request.toExt(), request.body()), SerializeType.JSON));
        out.flush();
    }

    /** Sends the numbered requests, many at a time, until each has succeeded. */
    public void sendAll(int count, IntFunction<Request> requests) throws IOException {
        for (int first = 0; first < count; first += WINDOW) {
            int size = Math.min(WINDOW, count - first);
            int firstOpaque = opaque + 1;
            for (int i = 0; i < size; i++) {
                write(requests.apply(first + i));
            }
            out.flush();
            List<Integer> refused = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                Command response = read();
                if (response.code() != ResponseCode.SUCCESS) {
                    refused.add(first + response.opaque() - firstOpaque);
                }
            }
            for (int number : refused) {
                callChecked(requests.apply(number));
            }
        }
    }

    private static Command checked(Command response) throws IOException {
        if (response.code() != ResponseCode.SUCCESS) {
            throw new IOException("response code " + response.code() + ": " + response.remark());
        }
        return response;
    }

    private void write(Request request) throws IOException {
        out.write(FrameCodec.encode(
                Command.request(request.spec().code(), ++opaque, request.toExt(), request.body()), SerializeType.JSON));
    }

    /** Skips the broker's own requests. */
    private Command read() throws IOException {
        try {
            while (true) {
                Command frame = FrameCodec.decode(ByteBuffer.wrap(in.readNBytes(in.readInt())));
                if (frame.isResponse()) {
                    return frame;
                }
            }
        } catch (MalformedFrame malformed) {
            throw new IOException(malformed);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
