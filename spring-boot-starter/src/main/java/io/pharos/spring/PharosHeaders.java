package io.pharos.spring;

/**
 * The headers of Spring's messages that are not application properties. Those named {@code RECEIVED_} describe a delivery,
 * and are left out when a message is sent.
 */
public final class PharosHeaders {
    /** The tag, as a {@code String}. */
    public static final String TAG = "pharos_tag";

    /** The search keys, as a {@code List<String>}. A sender may also set one {@code String}. */
    public static final String KEYS = "pharos_keys";

    /** The key that selects the queue, as a {@code String}. A forwarded message keeps it. */
    public static final String ORDERING_KEY = "pharos_orderingKey";

    /** For a sender: the key by which a deduplicated topic detects a repeat. */
    public static final String IDEMPOTENCY_KEY = "pharos_idempotencyKey";

    /** For a sender: the {@code Duration} before delivery. */
    public static final String DELAY = "pharos_delay";

    /** For a sender: the {@code Duration} after which no consumer receives the message. The topic needs a time to live. */
    public static final String TIME_TO_LIVE = "pharos_timeToLive";

    /** For a sender with a {@link #DELAY}: the name by which the timer can be replaced and cancelled. */
    public static final String TIMER_NAME = "pharos_timerName";

    /** The name of the timer that has delivered the message. */
    public static final String RECEIVED_TIMER_NAME = "pharos_receivedTimerName";

    /** The topic that the producer sent to. */
    public static final String RECEIVED_TOPIC = "pharos_receivedTopic";

    /** The message id, which redeliveries keep. */
    public static final String RECEIVED_MESSAGE_ID = "pharos_receivedMessageId";

    /** The idempotency key that the message was sent with. */
    public static final String RECEIVED_IDEMPOTENCY_KEY = "pharos_receivedIdempotencyKey";

    /** The {@code MessageQueue} that the message was read from. */
    public static final String RECEIVED_QUEUE = "pharos_receivedQueue";

    /** The message's offset in that queue, as a {@code Long}. */
    public static final String RECEIVED_OFFSET = "pharos_receivedOffset";

    /** How often consuming the message has failed before, as an {@code Integer}. */
    public static final String RECEIVED_RETRIES = "pharos_receivedRetries";

    /** The {@code Instant} at which the message was sent. */
    public static final String RECEIVED_BORN_TIME = "pharos_receivedBornTime";

    private PharosHeaders() {}
}
