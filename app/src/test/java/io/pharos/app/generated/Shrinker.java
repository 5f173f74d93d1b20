package io.pharos.app.generated;

import java.util.List;
import java.util.function.Predicate;

/** Removes steps from a failing program for as long as it fails in the same way. */
final class Shrinker {
    private final Program program;
    private final Predicate<Program> fails;
    private List<Integer> kept;

    private Shrinker(Program program, List<Integer> taken, Predicate<Program> fails) {
        this.program = program;
        this.fails = fails;
        kept = taken.stream().filter(index -> index < program.steps().size()).toList();
    }

    /** Returns the indexes of the taken steps that are needed. It removes whole kinds of step first, and then ever shorter ranges. */
    static List<Integer> shrink(Program program, List<Integer> taken, Predicate<Program> fails) {
        Shrinker shrinker = new Shrinker(program, taken, fails);
        shrinker.removeKinds();
        for (int length = shrinker.kept.size() / 2; length > 1; length /= 2) {
            shrinker.removeRanges(length);
        }
        int before;
        do {
            before = shrinker.kept.size();
            shrinker.removeRanges(1);
        } while (shrinker.kept.size() < before);
        return shrinker.kept;
    }

    /** From the last kind, because faults of machines are slow. */
    private void removeKinds() {
        for (int kind = StepKinds.ALL.size() - 1; kind >= 0; kind--) {
            Class<?> type = StepKinds.ALL.get(kind).type();
            tryWithout(kept.stream()
                    .filter(index -> type.isInstance(program.steps().get(index)))
                    .toList());
        }
    }

    private void removeRanges(int length) {
        for (int end = kept.size(); end > 0; end -= length) {
            tryWithout(kept.subList(Math.max(0, end - length), end));
        }
    }

    private void tryWithout(List<Integer> removed) {
        List<Integer> rest =
                kept.stream().filter(index -> !removed.contains(index)).toList();
        if (!removed.isEmpty() && fails.test(program.keeping(rest))) {
            kept = rest;
        }
    }
}
