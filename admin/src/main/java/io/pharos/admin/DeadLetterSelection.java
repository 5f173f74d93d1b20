package io.pharos.admin;

import io.pharos.admin.internal.message.DeadLetterDrop;
import io.pharos.admin.internal.message.DeadLetterResend;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.message.LetterFilter;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The pending dead letters of a group that meet some conditions. Immutable. Reading and planning block, and throw
 * {@link AdminFailure} if they fail.
 *
 * <pre>{@code
 * admin.groups().deadLetters("billing").withTopic("orders").planResend(100).apply();
 * }</pre>
 */
public final class DeadLetterSelection {
    private final AdminSession session;
    private final String group;
    private final LetterFilter filter;

    DeadLetterSelection(AdminSession session, String group, LetterFilter filter) {
        this.session = session;
        this.group = group;
        this.filter = filter;
    }

    /** Only those that became dead letters at or after a time. */
    public DeadLetterSelection since(Instant from) {
        return with(() -> new LetterFilter(
                Objects.requireNonNull(from), filter.to(), filter.topic(), filter.tag(), filter.key(), filter.cause()));
    }

    /** Only those that became dead letters at or before a time. */
    public DeadLetterSelection until(Instant to) {
        return with(() -> new LetterFilter(
                filter.from(), Objects.requireNonNull(to), filter.topic(), filter.tag(), filter.key(), filter.cause()));
    }

    /** Only those that were sent to a topic. */
    public DeadLetterSelection withTopic(String topic) {
        return with(() -> new LetterFilter(
                filter.from(), filter.to(), Objects.requireNonNull(topic), filter.tag(), filter.key(), filter.cause()));
    }

    /**
     * Only those with a tag. Except in a drop, it may also be {@code "a || b"} or {@code "*"}, as in a subscription, unless a
     * stored letter has exactly that text as its tag.
     */
    public DeadLetterSelection withTag(String tag) {
        return with(() -> new LetterFilter(
                filter.from(), filter.to(), filter.topic(), Objects.requireNonNull(tag), filter.key(), filter.cause()));
    }

    /** Only those with a key or ordering key. */
    public DeadLetterSelection withKey(String key) {
        return with(() -> new LetterFilter(
                filter.from(), filter.to(), filter.topic(), filter.tag(), Objects.requireNonNull(key), filter.cause()));
    }

    /** Only those whose failure, as Pharos's client has recorded it, contains a text. */
    public DeadLetterSelection withCause(String cause) {
        return with(() -> new LetterFilter(
                filter.from(), filter.to(), filter.topic(), filter.tag(), filter.key(), Objects.requireNonNull(cause)));
    }

    private DeadLetterSelection with(Supplier<LetterFilter> next) {
        return new DeadLetterSelection(session, group, AdminSession.translate(next));
    }

    /** The oldest ones, up to a limit from 1 to 10,000. */
    public List<DeadLetter> list(int limit) {
        return session.run(() -> session.complete(new DeadLetters(session.client()).list(group, filter, limit)).stream()
                .map(DeadLetter::of)
                .toList());
    }

    /** Passes all of them to an action on this thread, broker by broker, without keeping them in memory. */
    public void forEach(Consumer<DeadLetter> action) {
        session.requireBrokers(session.run(() -> new DeadLetters(session.client())
                .export(group, filter, letter -> action.accept(DeadLetter.of(letter)))));
    }

    /** Plans to deliver them to their group again. With a condition, Apache RocketMQ cannot do it. */
    public Plan planResend() {
        return planResend(DeadLetterResend.UNLIMITED);
    }

    /** The same at a rate of 1 or more letters per second, for all brokers together. */
    public Plan planResend(int perSecond) {
        return Plan.of(session, () -> new DeadLetterResend(session.client(), group, false).plan(filter, perSecond));
    }

    /** Plans to drop them, at most 100,000 on a broker. Apache RocketMQ cannot do it. */
    public Plan planDrop() {
        return Plan.of(session, () -> new DeadLetterDrop(session.client(), group, filter));
    }
}
