package io.pharos.app.generated.step;

import java.util.List;

/** Lets a step name something that only the run will know, such as a receipt, by its age. */
final class Picks {
    private Picks() {}

    /** The candidates are ordered from the newest. An age beyond them wraps around. */
    static <T> T pick(List<T> candidates, int age) {
        return candidates.get(age % candidates.size());
    }

    static String text(int age, String noun) {
        return age == 0 ? "the last " + noun : "the " + noun + " " + age + " before the last";
    }
}
