package io.pharos.simulation.history;

/** One run of an operator's command. */
public final class Command extends Period {
    public static final int INTERRUPTED = 137;

    public final String line;
    public final StringBuilder output = new StringBuilder();
    private int exitCode = -1;

    Command(double start, String line) {
        super(start);
        this.line = line;
    }

    public void finish(double time, int code) {
        endAt(time);
        exitCode = code;
    }

    public int exitCode() {
        return exitCode;
    }

    public boolean hasSucceeded() {
        return exitCode == 0;
    }

    /** Whether it may have changed something. Exit code 2 promises that it has not. */
    public boolean mayHaveActed() {
        return exitCode != 2;
    }

    /** Whether its line begins with these words. */
    public boolean is(String words) {
        return line.startsWith(words) && (line.length() == words.length() || line.charAt(words.length()) == ' ');
    }
}
