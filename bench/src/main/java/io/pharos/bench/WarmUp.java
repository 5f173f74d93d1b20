package io.pharos.bench;

/** Decides when a system's rate is steady. */
final class WarmUp {
    private static final double MAX_GAIN = 1.05;
    private static final int STEADY_ROUNDS = 3;

    private static final double MAX_COMPILER_SHARE = 0.1;

    private double best;
    private double compilerShare;
    private int roundsWithoutGain;

    /** {@code compilerShare} is the part of a core that the JIT compilers of servers and clients used in the round. */
    void add(double rate, double compilerShare) {
        this.compilerShare = compilerShare;
        roundsWithoutGain = rate > best * MAX_GAIN ? 0 : roundsWithoutGain + 1;
        best = Math.max(best, rate);
    }

    /** Whether none of the last three rounds was more than 5% faster than all before it, and the compilers have settled. */
    boolean isSteady() {
        return roundsWithoutGain >= STEADY_ROUNDS && compilerShare < MAX_COMPILER_SHARE;
    }
}
