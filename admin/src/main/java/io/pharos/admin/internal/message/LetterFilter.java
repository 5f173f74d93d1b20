package io.pharos.admin.internal.message;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the dead letters that meet all conditions that are not null.
 *
 * @param from the earliest time at which it became a dead letter
 * @param to the latest such time
 * @param topic to which its producer sent it
 * @param tag its tag
 * @param key one of its keys, or its ordering key
 * @param cause a part of the failure that the consumer has recorded
 * @param tagIsExpression whether {@code tag} is written as in a subscription: several with {@code ||} between them, or {@code *}
 */
public record LetterFilter(
        @Nullable Instant from,
        @Nullable Instant to,
        @Nullable String topic,
        @Nullable String tag,
        @Nullable String key,
        @Nullable String cause,
        boolean tagIsExpression) {
    public static final LetterFilter ALL = new LetterFilter(null, null, null, null, null, null);

    /** Refuses an empty text, such as that of an unset variable, because it must not mean "all". */
    public LetterFilter {
        if (Stream.of(topic, tag, key, cause).filter(Objects::nonNull).anyMatch(String::isBlank)) {
            throw AdminException.invalid("the topic, tag, key and cause must not be empty");
        }
        if (from != null && to != null && from.isAfter(to)) {
            throw AdminException.invalid("the start of the time range is after its end");
        }
    }

    /** With an exact tag. */
    public LetterFilter(
            @Nullable Instant from,
            @Nullable Instant to,
            @Nullable String topic,
            @Nullable String tag,
            @Nullable String key,
            @Nullable String cause) {
        this(from, to, topic, tag, key, cause, false);
    }

    public boolean isAll() {
        return equals(ALL);
    }

    /** Whether the tag would select other letters as an expression. */
    boolean mayHaveTagExpression() {
        return tag != null && !Subscription.toTags("", tag, 0).tags().equals(Set.of(tag));
    }

    LetterFilter withTagExpression() {
        return new LetterFilter(from, to, topic, tag, key, cause, true);
    }

    boolean matches(MessageRecord letter) {
        Instant stored = Instant.ofEpochMilli(letter.storeMillis());
        Map<String, String> properties = MessageProperties.parse(letter.properties());
        return (from == null || !stored.isBefore(from))
                && (to == null || !stored.isAfter(to))
                && (topic == null || topic.equals(properties.get(MessageProperties.RETRY_TOPIC)))
                && (tag == null || hasTag(tag, properties.getOrDefault(MessageProperties.TAGS, "")))
                && (key == null || MessageFinder.hasKeyOrOrderingKey(letter, key))
                && (cause == null
                        || properties.getOrDefault(FailureCause.PROPERTY, "").contains(cause));
    }

    private boolean hasTag(String wanted, String own) {
        return tagIsExpression ? MessageFinder.isSelectedBy(wanted, own) : wanted.equals(own);
    }
}
