package io.pharos.admin.internal.message;

import io.pharos.admin.internal.message.MessageTrace.Step;
import io.pharos.protocol.extension.TraceEvent.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Joins what several brokers say about one message. A broker does not know of the retries that another one holds. */
final class PresentStates {
    static final Set<String> COPIED = Set.of(Kind.RETRIED.text(), Kind.DEAD.text());
    private static final Set<String> FINISHED = Set.of(Kind.CONSUMED.text(), Kind.PASSED.text());

    private PresentStates() {}

    /** Leaves each group with the state on the broker of its latest copy. */
    static List<Step> reconcile(List<Step> steps) {
        Map<String, Step> latestCopies = new HashMap<>();
        for (Step step : steps) {
            if (step.time() != null && step.group() != null && COPIED.contains(step.event())) {
                latestCopies.merge(step.group(), step, PresentStates::later);
            }
        }
        List<Step> stored = steps.stream()
                .filter(step -> step.event().equals(Kind.STORED.text()))
                .toList();
        List<Step> result = new ArrayList<>();
        for (Step step : steps) {
            Step copy = step.time() == null && step.group() != null ? latestCopies.get(step.group()) : null;
            if (copy == null || copy.broker().equals(step.broker())) {
                result.add(step);
            } else if (stored.size() > 1) {
                boolean isInDoubt = FINISHED.contains(step.event());
                result.add(
                        !isInDoubt
                                ? step
                                : new Step(
                                        null,
                                        Kind.UNKNOWN.text(),
                                        step.group(),
                                        step.broker(),
                                        step.detail() + ", but a retry or dead letter on " + copy.broker()
                                                + " may be its copy",
                                        null));
            }
        }
        return result;
    }

    private static Step later(Step one, Step other) {
        return one.time() != null && other.time() != null && one.time().isAfter(other.time()) ? one : other;
    }
}
