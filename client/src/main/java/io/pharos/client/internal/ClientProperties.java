package io.pharos.client.internal;

/** The names of message properties that the client writes for its own use. */
public final class ClientProperties {
    /** Source: Apache RocketMQ's {@code MessageConst}. Its gRPC clients store the message group in it. */
    public static final String ORDERING_KEY = "__SHARDINGKEY";

    /** The database that has a half message's row, if the application has several. */
    public static final String TRANSACTION_DATABASE = "PHAROS_TRANSACTION_DATABASE";

    /** The milliseconds that a retry must still wait, because its delay is longer than the broker allows for one timer. */
    public static final String REMAINING_DELAY = "PHAROS_REMAINING_DELAY";

    private ClientProperties() {}
}
