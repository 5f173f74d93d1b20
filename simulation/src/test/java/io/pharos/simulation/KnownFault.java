package io.pharos.simulation;

import io.pharos.simulation.history.History;
import io.pharos.simulation.rule.Finding;
import io.pharos.simulation.rule.Finding.Kind;
import io.pharos.simulation.run.Run;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * The faults of Pharos that are not fixed yet, and how a search recognizes each. The scenario of the same name in {@code
 * scenarios/known} describes a fault, and must still show it. With the fix, delete the constant, and move the scenario to
 * {@code scenarios/fixed}.
 */
enum KnownFault {
    STOPPED_POLLER((finding, run) -> is(finding, Kind.OUT_OF_ORDER, "keyed to polling")),
    ROUTE_FOLLOWERS((finding, run) ->
            is(finding, Kind.OUT_OF_ORDER, "go-keyed") || is(finding, Kind.OUT_OF_ORDER, "proxy-keyed")),
    MOVE_DURING_REPLAY((finding, run) ->
            is(finding, Kind.OUT_OF_ORDER, "in a replay") && ran(run, "undrain") && movedAfterReset(run)),
    UNUSED_QUEUES(
            (finding, run) -> finding.kind() == Kind.UNEVEN_QUEUES && ran(run, "broker add", "drain", "fence set")),
    FINISHED_GROUP_DOWN((finding, run) ->
            finding.kind() == Kind.DELIVERY_DELAYED && !finding.subject().endsWith("plain") && had(run, Verb.STOP));

    private static final int REPLAY_SECONDS = 60;

    @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
    private final BiPredicate<Finding, Run.Result> symptom;

    KnownFault(BiPredicate<Finding, Run.Result> symptom) {
        this.symptom = symptom;
    }

    static Optional<KnownFault> explaining(Finding finding, Run.Result run) {
        return Stream.of(values())
                .filter(fault -> fault.symptom.test(finding, run))
                .findFirst();
    }

    boolean showsIn(Run.Result run) {
        return run.findings().stream().anyMatch(finding -> symptom.test(finding, run));
    }

    private static boolean is(Finding finding, Kind kind, String subject) {
        return finding.kind() == kind && finding.subject().contains(subject);
    }

    private static boolean had(Run.Result run, Verb verb) {
        return run.scenario().all(verb).findAny().isPresent();
    }

    private static boolean ran(Run.Result run, String... commands) {
        return Stream.of(commands).flatMap(run.history()::commands).findAny().isPresent();
    }

    private static boolean movedAfterReset(Run.Result run) {
        History history = run.history();
        return history.commands("group reset")
                .anyMatch(reset -> Stream.of("topic update", "topic rebalance", "fence set", "restart")
                        .flatMap(history::commands)
                        .anyMatch(move -> move.overlaps(reset.start(), reset.end() + REPLAY_SECONDS)));
    }

    /** The name of its scenario. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
