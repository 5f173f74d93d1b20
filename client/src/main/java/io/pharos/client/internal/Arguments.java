package io.pharos.client.internal;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.regex.Pattern;

/** Checks of what applications pass in. Each throws {@link InvalidArgumentException}. */
public final class Arguments {
    private static final Pattern GROUP = Pattern.compile("[%|a-zA-Z0-9_-]{1,248}");

    private Arguments() {}

    public static void require(boolean condition, String message) {
        if (!condition) {
            throw new InvalidArgumentException(message);
        }
    }

    public static String topic(String name) {
        String problem = Names.topicProblem(name);
        if (problem != null) {
            throw new InvalidArgumentException(problem);
        }
        return name;
    }

    /** Returns a valid name of a lite topic. */
    public static String liteTopic(String name) {
        String problem = LiteTopics.nameProblem(name);
        require(problem == null, String.valueOf(problem));
        return name;
    }

    public static String group(String name) {
        require(
                GROUP.matcher(name).matches(),
                "group [" + Quoted.bounded(name) + "] must have 1 to 248 of the characters a-z A-Z 0-9 % | _ -");
        return name;
    }

    public static int inRange(String what, int value, int min, int max) {
        if (value < min || value > max) {
            throw new InvalidArgumentException(what + " must be from " + min + " to " + max + ", not " + value);
        }
        return value;
    }

    public static Duration duration(String what, Duration value) {
        require(
                value.compareTo(Duration.ofMillis(1)) >= 0 && value.compareTo(Duration.ofDays(365)) <= 0,
                what + " must be from 1 ms to 365 days, not " + value);
        return value;
    }
}
