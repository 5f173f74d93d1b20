package io.pharos.protocol.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An address and port as records hold them: 4 or 16 bytes of address, then the port as an int. Immutable.
 */
public final class Host {
    /** Bytes of a host with an IPv4 address. */
    public static final int V4_BYTES = 8;

    /** Bytes of a host with an IPv6 address. */
    public static final int V6_BYTES = 20;

    private static final int V4_PARTS = 4;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;

    private Host(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Creates a host from an address and a port.
     *
     * @param port 0 to 65535
     */
    public static Host of(InetAddress address, int port) {
        return new Host(join(address.getAddress(), port));
    }

    /**
     * Parses {@code ip:port}, the form of peer addresses. An IPv6 address may be in brackets. Host names are not
     * resolved.
     *
     * @throws IllegalArgumentException naming the text if it is not a numeric address with a port
     */
    public static Host parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException("[" + text + "] is not ip:port");
        }
        int port;
        try {
            port = Integer.parseInt(text, colon + 1, text.length(), 10);
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException("[" + text + "] has no port", notANumber);
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("[" + text + "] has a port beyond 65535");
        }
        byte[] v4 = parseV4(text, colon);
        return new Host(join(v4 != null ? v4 : parseV6(text, colon), port));
    }

    /** Reads the bytes of a record; they are copied. */
    public static Host ofBytes(byte[] bytes) {
        if (bytes.length != V4_BYTES && bytes.length != V6_BYTES) {
            throw new IllegalArgumentException("a host has 8 or 20 bytes, not " + bytes.length);
        }
        return new Host(bytes.clone());
    }

    /** Whether the address has 16 bytes. */
    public boolean isV6() {
        return bytes.length == V6_BYTES;
    }

    /** The encoded size: 8 or 20 bytes. */
    public int length() {
        return bytes.length;
    }

    /** The bytes as stored; a copy. */
    public byte[] toBytes() {
        return bytes.clone();
    }

    /** Puts {@link #toBytes()} into a big-endian buffer, and returns the index after them. */
    public int writeTo(ByteBuffer target, int at) {
        if (bytes.length == V4_BYTES) {
            // A bulk copy of eight bytes costs several times as much.
            target.putLong(at, (long) LONGS.get(bytes, 0));
        } else {
            target.put(at, bytes);
        }
        return at + bytes.length;
    }

    /** 0 to 65535. */
    public int port() {
        return ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES);
    }

    /** The numeric address without the port. */
    public String address() {
        try {
            return InetAddress.getByAddress(Arrays.copyOf(bytes, bytes.length - 4))
                    .getHostAddress();
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("4 or 16 bytes are an address", impossible);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Host that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** {@code ip:port}. */
    @Override
    public String toString() {
        return address() + ":" + port();
    }

    private static byte[] join(byte[] address, int port) {
        byte[] joined = Arrays.copyOf(address, address.length + 4);
        joined[address.length + 2] = (byte) (port >>> 8);
        joined[address.length + 3] = (byte) port;
        return joined;
    }

    /** Parses a dotted IPv4 address, or returns null. Written by hand for speed, because it runs for every send. */
    private static byte @Nullable [] parseV4(String text, int end) {
        byte[] address = new byte[V4_PARTS];
        int part = 0;
        int value = -1;
        for (int i = 0; i < end; i++) {
            char c = text.charAt(i);
            if (c >= '0' && c <= '9') {
                value = (value < 0 ? 0 : value * 10) + (c - '0');
                if (value > 255) {
                    return null;
                }
            } else if (c == '.' && value >= 0 && part < V4_PARTS - 1) {
                address[part++] = (byte) value;
                value = -1;
            } else {
                return null;
            }
        }
        if (part != V4_PARTS - 1 || value < 0) {
            return null;
        }
        address[part] = (byte) value;
        return address;
    }

    private static byte[] parseV6(String text, int end) {
        boolean bracketed = text.charAt(0) == '[' && text.charAt(end - 1) == ']';
        String address = bracketed ? text.substring(1, end - 1) : text.substring(0, end);
        // Require a colon, because any other text would be resolved as a host name.
        if (address.indexOf(':') < 0) {
            throw new IllegalArgumentException("[" + text + "] is no numeric address");
        }
        try {
            return InetAddress.getByName(address).getAddress();
        } catch (UnknownHostException notAnAddress) {
            throw new IllegalArgumentException("[" + text + "] is no numeric address", notAnAddress);
        }
    }
}
