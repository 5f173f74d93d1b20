package io.pharos.protocol.internal.timer;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * CANCEL_TIMER (31054): cancels the pending timer that has a name in a topic. An extension. Idempotent.
 *
 * <p>Responses: 0 with the fields of an {@link Answer}; 14 while a drain moves that timer; 17 for an unknown topic; 29 for
 * an invalid name.
 */
public record CancelTimer(String topic, @Field("timerName") String name) implements HeaderRequest {
    public static final RequestSpec<CancelTimer> SPEC = HeaderMapper.spec(31_054, "CANCEL_TIMER", CancelTimer.class);

    /**
     * One broker group's response.
     *
     * @param cancelled false if no timer with the name was pending there
     * @param draining whether the group is read-only, so that a drain may have moved the timer to another one
     */
    public record Answer(boolean cancelled, boolean draining) {
        public static final Answer NONE = new Answer(false, false);

        /** The responses of two groups as one. */
        public Answer and(Answer other) {
            return new Answer(cancelled || other.cancelled, draining || other.draining);
        }

        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("cancelled", cancelled)
                    .put("draining", draining)
                    .build();
        }

        public static Answer from(ExtFields fields) {
            return new Answer("true".equals(fields.get("cancelled")), "true".equals(fields.get("draining")));
        }
    }

    /**
     * Cancels a name in all broker groups, and completes with whether one had it. If a group fails, the others are still
     * asked, and the result fails.
     */
    public static CompletableFuture<Boolean> inAll(
            Collection<String> groups, Function<String, CompletableFuture<Answer>> call) {
        // A drain removes a timer only after its copy is stored, so a second round finds one that the first has missed.
        return round(groups, call)
                .thenCompose(first -> first.draining && groups.size() > 1
                        ? round(groups, call).thenApply(second -> first.and(second).cancelled)
                        : CompletableFuture.completedFuture(first.cancelled));
    }

    private static CompletableFuture<Answer> round(
            Collection<String> groups, Function<String, CompletableFuture<Answer>> call) {
        CompletableFuture<Answer> all = CompletableFuture.completedFuture(Answer.NONE);
        for (String group : groups) {
            all = all.thenCombine(call.apply(group), Answer::and);
        }
        return all;
    }
}
