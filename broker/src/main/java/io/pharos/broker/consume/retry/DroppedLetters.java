package io.pharos.broker.consume.retry;

/** The dead letters that operators have dropped. No consumer receives them. */
public final class DroppedLetters extends LetterSet {
    private static final int FEATURE_LEVEL = 5;

    public DroppedLetters() {
        super("dropped", FEATURE_LEVEL);
    }
}
