package io.pharos.protocol.message;

/**
 * The layout of a message in the commit log and in pull responses. All numbers are big-endian.
 *
 * <pre>
 * totalSize 4 | magic 4 | bodyCrc 4 | queueId 4 | flag 4 | queueOffset 8 | physicalOffset 8 | sysFlag 4 | bornTime 8
 * | bornHost 8/20 | storeTime 8 | storeHost 8/20 | reconsumeTimes 4 | preparedOffset 8 | bodyLength 4, body
 * | topicLength 1 (v1) or 2 (v2), topic | propertiesLength 2, properties
 * </pre>
 *
 * <p>Source: Apache RocketMQ's {@code CommitLog} and {@code MessageDecoder}.
 */
public final class RecordFormat {
    /** Topic length in one byte. */
    public static final int V1 = 0xDAA320A7;

    /** Topic length in two bytes, for topics of more than 127 bytes. */
    public static final int V2 = 0xDAA320AB;

    /** The rest of the segment is empty. */
    public static final int BLANK = 0xCBD43194;

    /** Bytes that always stay free at the end of a segment: a blank record's size and magic. */
    public static final int BLANK_BYTES = 8;

    /** Longest topic of a v1 record, in bytes. */
    public static final int MAX_V1_TOPIC = Byte.MAX_VALUE;

    public static final int MAGIC_AT = 4;
    public static final int CRC_AT = 8;
    public static final int QUEUE_ID_AT = 12;
    public static final int FLAG_AT = 16;
    public static final int QUEUE_OFFSET_AT = 20;
    public static final int PHYSICAL_OFFSET_AT = 28;
    public static final int SYS_FLAG_AT = 36;
    public static final int BORN_TIME_AT = 40;
    public static final int BORN_HOST_AT = 48;

    /** Smallest record: IPv4 hosts, and an empty body, topic and properties. */
    public static final int SMALLEST = 91;

    private static final int WITHOUT_HOSTS = 75;

    private RecordFormat() {}

    /** Size of a record in bytes. */
    public static int size(int hostBytes, int bodyBytes, int topicBytes, int propertiesBytes) {
        int topicLength = topicBytes > MAX_V1_TOPIC ? 2 : 1;
        return WITHOUT_HOSTS - 1 + topicLength + hostBytes + bodyBytes + topicBytes + propertiesBytes;
    }

    static int bornHostBytes(int sysFlag) {
        return (sysFlag & SysFlag.BORN_HOST_V6) == 0 ? Host.V4_BYTES : Host.V6_BYTES;
    }

    static int storeHostBytes(int sysFlag) {
        return (sysFlag & SysFlag.STORE_HOST_V6) == 0 ? Host.V4_BYTES : Host.V6_BYTES;
    }
}
