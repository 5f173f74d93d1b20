package io.pharos.bench.runner;

import java.util.List;
import java.util.function.Predicate;

/**
 * The unrecorded turns of a subject before its rounds.
 *
 * @param turnSeconds of each turn, for a timed workload
 * @param isWarm whether these turns have reached the goal
 * @param isAtLimit whether the warm-up ends after these turns even if they have not
 */
public record WarmUp(int turnSeconds, Predicate<List<Sample>> isWarm, Predicate<List<Sample>> isAtLimit) {
    public static final WarmUp NONE = rounds(0, 0);

    private static final double MAX_GAIN = 1.05;
    private static final int STEADY_TURNS = 3;
    private static final double STEADY_COMPILER_SHARE = 0.1;
    private static final double IDLE_COMPILER_SHARE = 0.05;
    private static final int MAX_COMPILING_TURNS = 4;

    /** One turn. {@code compilerShare} is the part of a core that the subject's JIT compilers used in it. */
    public record Sample(double rate, double compilerShare, double seconds) {}

    /** One turn of this length; none for 0. */
    public static WarmUp seconds(int seconds) {
        return rounds(Math.min(1, seconds), seconds);
    }

    public static WarmUp rounds(int count, int turnSeconds) {
        return new WarmUp(turnSeconds, turns -> turns.size() >= count, turns -> false);
    }

    /** At most four turns, until the compilers are nearly idle. */
    public static WarmUp untilCompiled(int turnSeconds) {
        return new WarmUp(
                turnSeconds,
                turns -> !turns.isEmpty() && turns.get(turns.size() - 1).compilerShare <= IDLE_COMPILER_SHARE,
                turns -> turnSeconds == 0 || turns.size() == MAX_COMPILING_TURNS);
    }

    /** Until none of the last three turns was more than 5% faster than all before it, and the compilers have settled. */
    public static WarmUp untilSteady(int turnSeconds, int maxSeconds) {
        return new WarmUp(
                turnSeconds,
                WarmUp::isSteady,
                turns -> turns.stream().mapToDouble(Sample::seconds).sum() >= maxSeconds);
    }

    private static boolean isSteady(List<Sample> turns) {
        double best = 0;
        int withoutGain = 0;
        for (Sample turn : turns) {
            withoutGain = turn.rate > best * MAX_GAIN ? 0 : withoutGain + 1;
            best = Math.max(best, turn.rate);
        }
        return withoutGain >= STEADY_TURNS && turns.get(turns.size() - 1).compilerShare < STEADY_COMPILER_SHARE;
    }
}
