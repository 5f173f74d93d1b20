package io.pharos.interop.program;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Removes the steps that a failure does not need. A run takes minutes however many programs it has, so each pass tries all
 * candidates at once.
 *
 * @param failing returns those of the programs that fail in the same way
 * @param hasTime whether another pass may start
 */
record Shrinker(Function<List<Program>, Set<Program>> failing, BooleanSupplier hasTime) {
    Program shrink(Program program) {
        Program smallest = program;
        while (hasTime.getAsBoolean()) {
            Program next = withoutSpareSteps(smallest);
            if (next.equals(smallest)) {
                break;
            }
            smallest = next;
        }
        return smallest;
    }

    /** Steps that can be left out singly may not be spare together, so the second pass leaves out more and more of them. */
    private Program withoutSpareSteps(Program program) {
        List<Integer> all = IntStream.range(0, program.steps().size()).boxed().toList();
        Set<Program> singles = failing.apply(
                all.stream().map(index -> without(program, List.of(index))).toList());
        List<Integer> spare = all.stream()
                .filter(index -> singles.contains(without(program, List.of(index))))
                .toList();
        List<Program> candidates = new ArrayList<>();
        for (int count = 2; count <= spare.size(); count++) {
            candidates.add(without(program, spare.subList(0, count)));
            candidates.add(without(program, spare.subList(spare.size() - count, spare.size())));
        }
        List<Program> smaller = new ArrayList<>(singles);
        if (!candidates.isEmpty() && hasTime.getAsBoolean()) {
            smaller.addAll(failing.apply(candidates));
        }
        return smaller.stream()
                .min(Comparator.comparingInt(each -> each.steps().size()))
                .orElse(program);
    }

    private static Program without(Program program, List<Integer> indexes) {
        return program.with(IntStream.range(0, program.steps().size())
                .filter(index -> !indexes.contains(index))
                .mapToObj(program.steps()::get)
                .toList());
    }
}
