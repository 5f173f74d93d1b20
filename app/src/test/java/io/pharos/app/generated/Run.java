package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Disagreement;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.step.FinalSteps;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.World;
import io.pharos.base.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One execution of a program on new servers, up to its first disagreement.
 *
 * @param taken the indexes of the steps that were possible, also those of the final steps
 * @param transcript a line for each step that was taken, with what it has observed
 * @param disagreement null if the product has kept every promise
 */
record Run(History history, List<Integer> taken, List<String> transcript, Disagreement disagreement) {
    /** How long a view may be late. */
    static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("patience", Patience.LONG.toSeconds()));

    /** Enough for a view that is expected to be wrong. If it was only late, the run ends early and nothing fails. */
    static final Duration SHORT_PATIENCE = Duration.ofMillis(300);

    /** {@code patience} is how long a view may be wrong. */
    static Run of(Program program, Path directory, Duration patience) {
        return of(program, directory, patience, Set.of());
    }

    /** A view whose {@link #signature} was reported before gets only the short patience. */
    static Run of(Program program, Path directory, Duration patience, Set<String> reported) {
        Model model = new Model(Clock.system().wallMillis());
        History history = new History(new ArrayList<>());
        List<Integer> taken = new ArrayList<>();
        List<String> transcript = new ArrayList<>();
        List<Step> steps = Stream.concat(program.steps().stream(), FinalSteps.all().stream())
                .toList();
        Cluster cluster = program.topology()
                .start(directory.resolve("servers"), program.outage(), program.settings(), model::now);
        Function<Rule, Duration> patienceFor =
                rule -> reported.contains(signature(rule, history)) ? SHORT_PATIENCE : patience;
        try (World world = new World(model, cluster, patienceFor)) {
            for (int index = 0; index < steps.size(); index++) {
                Step step = steps.get(index);
                if (step.isPossible(world)) {
                    taken.add(index);
                    history.steps().add(step);
                    Disagreement found = take(step, world);
                    List<String> notes = world.takeNotes();
                    transcript.add(step.sentence() + "." + (notes.isEmpty() ? "" : "  -> " + String.join(" ", notes)));
                    if (found != null) {
                        return new Run(history, taken, transcript, found);
                    }
                }
            }
        }
        return new Run(history, taken, transcript, null);
    }

    private static Disagreement take(Step step, World world) {
        try {
            world.run(step);
            return null;
        } catch (Disagreement found) {
            return found;
        } catch (RuntimeException failure) {
            Disagreement found = Rule.REQUEST.broken(failure.toString());
            found.initCause(failure);
            return found;
        }
    }

    /** Is the same for disagreements that probably have one cause. */
    String signature() {
        return signature(disagreement.rule(), history);
    }

    private static String signature(Rule rule, History history) {
        return rule + " in " + history.last().getClass().getSimpleName();
    }

    boolean failsLike(Run other) {
        return disagreement != null && disagreement.rule() == other.disagreement.rule();
    }

    /** The steps in sentences, and what was wrong in the last one. */
    String report() {
        return IntStream.range(0, transcript.size())
                        .mapToObj(index -> "%3d. %s%n".formatted(index + 1, transcript.get(index)))
                        .collect(Collectors.joining())
                + (disagreement == null ? "No disagreement." : disagreement.getMessage());
    }
}
