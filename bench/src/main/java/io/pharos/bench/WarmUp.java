package io.pharos.bench;

/** Decides when a system's rate is steady. */
final class WarmUp {
    private static final double MAX_GAIN = 1.05;
    private static final int STEADY_ROUNDS = 3;

    private double best;
    private int roundsWithoutGain;

    void add(double rate) {
        roundsWithoutGain = rate > best * MAX_GAIN ? 0 : roundsWithoutGain + 1;
        best = Math.max(best, rate);
    }

    /** Whether none of the last three rounds was more than 5% faster than all before it. */
    boolean isSteady() {
        return roundsWithoutGain >= STEADY_ROUNDS;
    }
}
