package io.pharos.admin;

import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.rpc.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A change that removes, skips or resends messages, with its preview. Nothing changes before {@link #apply}. Thread-safe.
 *
 * <pre>{@code
 * Plan purge = admin.topics().planPurge("orders");
 * if (purge.messages() < 1_000) {
 *     purge.apply();
 * }
 * }</pre>
 */
public final class Plan {
    private final AdminSession session;
    private final List<Effect> effects;
    private final Supplier<List<Outcome>> change;

    /**
     * What a plan does in one queue.
     *
     * @param topic the queue's topic
     * @param broker the {@code brokerName} of the broker group that stores the queue
     * @param queueId the queue's number on that broker, from 0
     * @param from the offset of the first message that it concerns. For a reset, the offset at which the group is
     * @param to the offset after the last one. For a reset, the new offset, which may be lower
     * @param messages the number of messages that are removed, skipped or delivered again
     * @param messageId the message's id, for a skip or a drop
     */
    public record Effect(
            String topic, String broker, int queueId, long from, long to, long messages, Optional<String> messageId) {}

    Plan(AdminSession session, List<Effect> effects, Supplier<List<Outcome>> change) {
        this.session = session;
        this.effects = List.copyOf(effects);
        this.change = change;
    }

    static Plan of(AdminSession session, Supplier<Repair> planner) {
        Repair repair = session.run(planner);
        return new Plan(
                session,
                AdminSession.translate(repair::preview).stream()
                        .map(at -> new Effect(
                                at.topic(),
                                at.broker(),
                                at.queueId(),
                                at.from(),
                                at.to(),
                                at.messages(),
                                Optional.ofNullable(at.id())))
                        .toList(),
                repair::apply);
    }

    /** The preview. */
    public List<Effect> effects() {
        return effects;
    }

    /** The number of messages in all {@link #effects}. */
    public long messages() {
        return effects.stream().mapToLong(Effect::messages).sum();
    }

    /** Makes the change. Blocks, and throws {@link AdminFailure} unless it succeeds on every broker. */
    public void apply() {
        session.change(change);
    }
}
