package io.pharos.broker.core.message;

import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The properties by which a message names its lite topic. */
public final class LiteFormat {
    public static final List<String> PROPERTIES = List.of(LiteTopics.PROPERTY, LiteTopics.DISPATCH);

    private LiteFormat() {}

    /** Refuses a batch whose header has one of the {@link #PROPERTIES}. */
    public static void checkBatch(String header) {
        if (PROPERTIES.stream().anyMatch(header::contains)) {
            throw SendChecks.illegal(
                    "a batch cannot name a lite topic; set " + LiteTopics.PROPERTY + " on each of its messages");
        }
    }

    /**
     * The lite topic of a message that is not a retry; null if it has none.
     *
     * @param isDeferred whether the message is delayed or transactional
     * @throws RequestFailed if the message cannot go to a lite topic
     */
    public static @Nullable String nameOf(Message message, boolean isDeferred) {
        if (MessageProperties.get(message.properties(), LiteTopics.DISPATCH) != null) {
            throw SendChecks.illegal("only the broker sets the property " + LiteTopics.DISPATCH
                    + "; to send to a lite topic, set " + LiteTopics.PROPERTY);
        }
        String name = MessageProperties.get(message.properties(), LiteTopics.PROPERTY);
        if (name == null || name.isEmpty() || message.topic().startsWith(Names.DEAD_LETTERS)) {
            return null;
        }
        if (isDeferred) {
            throw SendChecks.illegal("a message of a lite topic cannot be transactional or delayed");
        }
        return name;
    }
}
