package io.pharos.client.message;

/** How a producer compresses bodies. Consumers detect it. */
public enum Compression {
    /** Bodies are sent as they are. */
    NONE,
    /** Readable by every RocketMQ client. */
    ZLIB,
    /** Needs Apache's Java client 4.9.4 or later to read. */
    LZ4,
    /** Needs Apache's Java client 4.9.4 or later to read. */
    ZSTD
}
