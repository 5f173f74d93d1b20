package io.pharos.simulation.scenario;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** The steps of a scenario that is being generated, its cluster so far, and the random choices that lead to them. */
final class Script {
    /** The groups that have started. */
    final List<String> groups = new ArrayList<>(List.of("a", "b"));

    final List<String> elected = new ArrayList<>();
    final List<String> slaved = new ArrayList<>();
    int nameServers;

    private final SplittableRandom random;
    private final List<Step> steps = new ArrayList<>();

    Script(long seed) {
        random = new SplittableRandom(seed);
    }

    Scenario scenario() {
        return new Scenario(List.copyOf(steps));
    }

    void addGroup(String group, int electedPercent, int slavedPercent, String options) {
        String kind = chance(electedPercent) ? "elected" : chance(slavedPercent) ? "slaved" : "single";
        if (!kind.equals("single")) {
            (kind.equals("elected") ? elected : slaved).add(group);
        }
        add("group %s %s %s", group, kind, options.equals("sync") && !kind.equals("slaved") ? "" : options);
        if (chance(50)) {
            add("skew %s %d", group, between(-400, 400));
        }
    }

    /** A whole group, or one of its brokers. */
    String serversOf(String group) {
        if (elected.contains(group)) {
            return group + oneOf(List.of("", "-master", "-master", "-master", "-slave"));
        }
        return slaved.contains(group) ? group + oneOf(List.of("", "-1", "-1")) : group;
    }

    String nameServer() {
        return "nameserver" + between(1, nameServers);
    }

    void startSome(int percent, String... clients) {
        for (String client : clients) {
            if (chance(percent)) {
                add("start %s", client);
            }
        }
    }

    void run(String commands) {
        add("run %s", commands);
    }

    void pause(int minSeconds, int maxSeconds) {
        add("wait %d", between(minSeconds, maxSeconds));
    }

    @SuppressWarnings("AnnotateFormatMethod") // Some callers compute the format.
    void add(String format, Object... arguments) {
        steps.add(Step.parse(String.format(Locale.ROOT, format, arguments)));
    }

    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    boolean chance(int percent) {
        return between(0, 99) < percent;
    }

    <T> List<T> shuffled(List<T> items) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
