package io.pharos.remoting.ha.internal;

import io.pharos.protocol.frame.Quoted;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blocking connection of the classic HA protocol. One thread reads while another writes.
 *
 * <pre>
 * slave to master: offset (8)
 * master to slave: offset (8) | length (4) | commit log bytes
 * </pre>
 */
public final class HaSocket implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HaSocket.class);
    private static final int BUFFER_BYTES = 64 * 1024;

    /** Apache RocketMQ's slaves cannot receive more either. */
    private static final int MAX_FRAME_BYTES = 4 * 1024 * 1024;

    private static final int CONNECT_MILLIS = 3_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private byte[] frame = new byte[0];

    /** Bytes of the master's log, valid until the next read. */
    public record Data(long offset, ByteBuffer bytes) {}

    HaSocket(Socket socket, Duration readTimeout) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Math.toIntExact(readTimeout.toMillis()));
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
    }

    public static HaSocket connect(String address, Duration readTimeout) throws IOException {
        Socket socket = new Socket();
        try {
            int colon = address.lastIndexOf(':');
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    CONNECT_MILLIS);
            return new HaSocket(socket, readTimeout);
        } catch (IOException | RuntimeException failure) {
            socket.close();
            throw new IOException(
                    "no connection to the HA address " + Quoted.bounded(address) + ": " + failure, failure);
        }
    }

    public InetAddress host() {
        return socket.getInetAddress();
    }

    public String peer() {
        return host().getHostAddress() + ":" + socket.getPort();
    }

    public long readOffset() throws IOException {
        try {
            return in.readLong();
        } catch (EOFException closed) {
            throw new EOFException("the peer closed the connection before a whole offset had arrived");
        }
    }

    public void writeOffset(long offset) throws IOException {
        out.writeLong(offset);
        out.flush();
    }

    public Data readData() throws IOException {
        long offset = readOffset();
        try {
            int length = in.readInt();
            if (length < 0 || length > MAX_FRAME_BYTES) {
                throw new IOException("a frame claims " + length + " bytes; is this a master's HA port?");
            }
            frame = frame.length < length ? new byte[length] : frame;
            in.readFully(frame, 0, length);
            return new Data(offset, ByteBuffer.wrap(frame, 0, length));
        } catch (EOFException closed) {
            throw new EOFException("the master closed the connection inside a frame");
        }
    }

    public void writeData(long offset, ByteBuffer bytes) throws IOException {
        out.writeLong(offset);
        out.writeInt(bytes.remaining());
        Channels.newChannel(out).write(bytes);
        out.flush();
    }

    /** Whether the next read will find bytes without waiting. */
    public boolean hasInput() throws IOException {
        return in.available() > 0;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException failure) {
            LOG.debug("HA socket not closed", failure);
        }
    }
}
