package io.pharos.app;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Rewrites the forms that people know from other tools into those that the commands parse. */
final class ArgumentRewriter {
    private static final Map<String, String> SYNONYMS = Map.of("send", "produce", "receive", "consume");

    /** The options that all client commands share. */
    private static final Set<String> WITH_VALUE = Set.of(
            "-n",
            "--namesrvAddr",
            "-o",
            "--output",
            "--timeout",
            "--credentials",
            "--tls-ca",
            "--tls-cert",
            "--tls-key");

    private static final Set<String> FLAGS = Set.of("--json", "--tls", "--tls-insecure", "--tls-verify-host");

    private ArgumentRewriter() {}

    /**
     * Turns {@code help topic} into {@code topic --help}, replaces synonyms, and moves shared options behind the verb.
     *
     * @param onlyHoldsVerbs whether a command is like {@code topic}, and has no options of its own
     * @param isServer whether a command starts a server, whose options are its own
     */
    static String[] normalize(String[] typed, Predicate<String> onlyHoldsVerbs, Predicate<String> isServer) {
        List<String> words = new ArrayList<>(List.of(typed));
        List<String> moved = takeShared(words, 0);
        if (!moved.isEmpty() && (words.isEmpty() || isServer.test(words.get(0)))) {
            return typed;
        }
        if (!words.isEmpty() && words.get(0).equals("help")) {
            words.remove(0);
            words.add("--help");
        }
        if (!words.isEmpty()) {
            words.set(0, SYNONYMS.getOrDefault(words.get(0), words.get(0)));
        }
        if (words.size() > 1 && words.get(1).startsWith("-") && onlyHoldsVerbs.test(words.get(0))) {
            moved.addAll(takeShared(words, 1));
        }
        words.addAll(words.contains("--") ? words.indexOf("--") : words.size(), moved);
        return words.toArray(String[]::new);
    }

    /** The shared options among the words, for a request on behalf of that command line. */
    static List<String> sharedIn(List<String> typed) {
        List<String> words = new ArrayList<>(typed);
        List<String> shared = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            shared.addAll(takeShared(words, i));
        }
        return shared;
    }

    /** Removes the shared options that begin at an index, and returns them. */
    private static List<String> takeShared(List<String> words, int index) {
        List<String> taken = new ArrayList<>();
        while (index < words.size()) {
            String word = words.get(index);
            boolean isWhole =
                    FLAGS.contains(word) || (word.contains("=") && WITH_VALUE.contains(word.split("=", 2)[0]));
            if (!isWhole && !(WITH_VALUE.contains(word) && index + 1 < words.size())) {
                break;
            }
            taken.add(words.remove(index));
            if (!isWhole) {
                taken.add(words.remove(index));
            }
        }
        return taken;
    }
}
