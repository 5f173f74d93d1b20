package io.pharos.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** A part of an open file, which can be read more than once. */
record FileRange(FileChannel file, long position, long length) {
    /** Closing the stream leaves the file open. */
    InputStream open() {
        return new InputStream() {
            private long done;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int offset, int maxBytes) throws IOException {
                if (done == length) {
                    return -1;
                }
                int read = file.read(
                        ByteBuffer.wrap(into, offset, (int) Math.min(maxBytes, length - done)), position + done);
                done += Math.max(0, read);
                return read;
            }
        };
    }
}
