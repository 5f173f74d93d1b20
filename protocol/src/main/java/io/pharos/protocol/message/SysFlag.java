package io.pharos.protocol.message;

/** Bits of a record's system flag. Source: Apache RocketMQ's {@code MessageSysFlag}. */
public final class SysFlag {
    public static final int COMPRESSED = 0x1;
    public static final int MULTI_TAGS = 0x2;
    public static final int TRANSACTION = 0xC;
    public static final int PREPARED = 0x4;
    public static final int COMMIT = 0x8;
    public static final int ROLLBACK = 0xC;
    public static final int BORN_HOST_V6 = 0x10;
    public static final int STORE_HOST_V6 = 0x20;
    public static final int NEED_UNWRAP = 0x40;
    public static final int INNER_BATCH = 0x80;

    /** How the body is compressed: 0 and 3 ZLIB, 1 LZ4, 2 ZSTD. */
    public static final int COMPRESSION = 0x700;

    private SysFlag() {}

    /** Whether a record has an entry in its consume queue: half messages and rollbacks have none. */
    public static boolean isQueued(int sysFlag) {
        int transaction = sysFlag & TRANSACTION;
        return transaction == 0 || transaction == COMMIT;
    }
}
