package io.pharos.app.generated;

import io.pharos.app.generated.step.Step;
import java.util.List;

/** The steps that a run has taken. The last one is still in progress, or has failed. */
record History(List<Step> steps) {
    Step last() {
        return steps.get(steps.size() - 1);
    }

    /** Whether two steps can concern the same topic and the same group. */
    static boolean meet(Step one, Step other) {
        return mayBeEqual(one.topic(), other.topic()) && mayBeEqual(one.group(), other.group());
    }

    private static boolean mayBeEqual(String one, String other) {
        return one == null || other == null || one.equals(other);
    }
}
