package io.pharos.simulation.history;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One run of an operator's command. */
public final class Command extends Period {
    public static final int INTERRUPTED = 137;

    private static final Pattern PROMISE =
            Pattern.compile("the keys of topic \\S+ move in order( for Pharos's client)?");
    private static final Pattern WARNING = Pattern.compile("without order|out of order");
    private static final String FOLLOWERS = "follow routes";

    public final String line;
    public final StringBuilder output = new StringBuilder();
    private int exitCode = -1;

    /** Whether it repeats one that has failed or was interrupted, after everything is repaired. */
    public boolean isFinalRepeat;

    /** Whether it has told a name server that its change is complete. It may have been killed before it could say so. */
    public boolean hasCompleted;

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

    /** Whether it has said that keys move in order, at least those that sends name. */
    public boolean promisesOrder() {
        return PROMISE.matcher(output).find();
    }

    /** Whether it has said so of the producers that follow routes too. */
    public boolean promisesRouteFollowers() {
        return PROMISE.matcher(output).results().anyMatch(promise -> promise.group(1) == null);
    }

    /** Whether it has warned that only the producers that follow routes lose their order. */
    public boolean warnsRouteFollowers() {
        return warnings().anyMatch(warning -> warning.contains(FOLLOWERS));
    }

    /** Whether it has warned that no key keeps its order. */
    public boolean warnsAllProducers() {
        return warnings().anyMatch(warning -> !warning.contains(FOLLOWERS));
    }

    private Stream<String> warnings() {
        return output.toString().lines().filter(WARNING.asPredicate());
    }

    /** Whether its line begins with these words. */
    public boolean is(String words) {
        return line.startsWith(words) && (line.length() == words.length() || line.charAt(words.length()) == ' ');
    }
}
