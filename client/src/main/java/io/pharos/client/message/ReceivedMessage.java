package io.pharos.client.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.internal.ClientProperties;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A message delivered to a consumer. Immutable. Applications may implement it in their tests.
 *
 * <p>It shares memory with the other messages of its pull, up to 1 MiB. To keep a few for long, keep their
 * {@link #body()}.
 */
public interface ReceivedMessage {
    /** The property in which a dead letter names the exception of its last delivery, if its consumer recorded it. */
    String FAILURE_CAUSE = FailureCause.PROPERTY;

    /** The topic that the producer sent to, for a retried message too. */
    String topic();

    /** The queue it was read from; for a retried message, a queue of the group's retry topic. */
    MessageQueue queue();

    /** Its position in {@link #queue()}, from 0. */
    long queueOffset();

    /** The id in the producer's receipt. Redeliveries keep it, so it identifies duplicates. */
    String messageId();

    /**
     * A copy of the body, decompressed.
     *
     * @throws CorruptMessageException when it cannot be decompressed
     */
    byte[] body();

    /** {@link #body()} as UTF-8 text. */
    default String text() {
        return new String(body(), UTF_8);
    }

    /** A read-only view of the body as the broker stores it, possibly compressed. */
    ByteBuffer storedBody();

    /** One property, of the application or the system. */
    Optional<String> property(String name);

    /** All properties, those of the system included. */
    Map<String, String> allProperties();

    /**
     * The application's properties, including the priority. It leaves out the {@link #idempotencyKey}, which would make
     * a new message with a copy of them a duplicate. To pass them on, use {@link Message#withPropertiesOf}.
     */
    default Map<String, String> properties() {
        Map<String, String> own = new LinkedHashMap<>(allProperties());
        own.keySet().removeAll(SystemProperties.NAMES);
        own.keySet().removeAll(SystemProperties.ADDED);
        own.remove(Deduplication.IDEMPOTENCY_KEY);
        return Collections.unmodifiableMap(own);
    }

    /** The idempotency key that it was sent with. */
    default Optional<String> idempotencyKey() {
        return property(Deduplication.IDEMPOTENCY_KEY);
    }

    /** The name of the timer that has delivered it. */
    default Optional<String> timerName() {
        return property(TimerNames.FORMER_NAME);
    }

    /** The ordering key that it was sent with. gRPC clients call it the message group. */
    default Optional<String> orderingKey() {
        return property(ClientProperties.ORDERING_KEY);
    }

    /** The tag that it was sent with. */
    default Optional<String> tag() {
        return property(MessageProperties.TAGS);
    }

    /** The search keys that it was sent with; empty if there are none. */
    default List<String> keys() {
        return property(MessageProperties.KEYS)
                .map(keys -> List.of(keys.trim().split(" +", -1)))
                .orElse(List.of());
    }

    /** The priority that it was sent with. */
    default OptionalInt priority() {
        int priority = Priorities.parse(property(Priorities.PROPERTY).orElse(null));
        return priority == Priorities.NONE ? OptionalInt.empty() : OptionalInt.of(priority);
    }

    /** The lite topic that it was sent to. */
    default Optional<String> liteTopic() {
        return property(LiteTopics.PROPERTY);
    }

    /** Its offset in its lite topic, if a {@code LiteConsumer} has received it. */
    default OptionalLong liteOffset() {
        return property(LiteTopics.OFFSET).filter(offset -> offset.matches("[0-9]{1,18}")).stream()
                .mapToLong(Long::parseLong)
                .findFirst();
    }

    /** How often consuming it has failed before. */
    int retries();

    /** When it was sent, by the producer's clock. */
    Instant bornTime();

    /** When it was stored, by the broker's clock. */
    Instant storeTime();
}
