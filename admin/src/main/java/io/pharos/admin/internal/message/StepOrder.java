package io.pharos.admin.internal.message;

import io.pharos.admin.internal.message.MessageTrace.Step;
import io.pharos.protocol.extension.TraceEvent.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the steps of one message by time, with the present states last. Within one millisecond, the steps of a broker
 * keep the order of its log. Steps of different sources follow the life of a message: it is stored, a client reports on
 * it, and it is retried or becomes a dead letter.
 */
final class StepOrder {
    static final Comparator<Step> BY_TIME =
            Comparator.comparing(Step::time, Comparator.nullsLast(Comparator.naturalOrder()));

    private static final Set<String> REPORTS = Set.of(Kind.REPORTED.text(), Kind.MALFORMED.text());

    private enum Phase {
        ARRIVAL,
        REPORT,
        COPY
    }

    private record Moment(String broker, @Nullable Instant time) {}

    private record Ranked(Step step, Phase phase) {}

    private StepOrder() {}

    /** The steps of each broker must be in the order of its log. */
    static List<Step> sort(List<Step> steps) {
        Set<Moment> withCopy = new HashSet<>();
        List<Ranked> ranked = new ArrayList<>();
        for (Step step : steps) {
            Moment moment = new Moment(step.broker(), step.time());
            if (step.time() != null && PresentStates.COPIED.contains(step.event())) {
                withCopy.add(moment);
            }
            Phase ofBroker = withCopy.contains(moment) ? Phase.COPY : Phase.ARRIVAL;
            ranked.add(new Ranked(step, REPORTS.contains(step.event()) ? Phase.REPORT : ofBroker));
        }
        return ranked.stream()
                .sorted(Comparator.comparing(Ranked::step, BY_TIME).thenComparing(Ranked::phase))
                .map(Ranked::step)
                .toList();
    }
}
