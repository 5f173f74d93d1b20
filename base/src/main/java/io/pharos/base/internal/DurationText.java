package io.pharos.base.internal;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Durations as people write them, on the command line and in the HTTP API. */
public final class DurationText {
    /** For error messages. */
    public static final String EXAMPLES = "500ms, 30s, 5m or 1h30m";

    private static final Pattern DURATION =
            Pattern.compile("(?:(\\d{1,4})d)?(?:(\\d{1,5})h)?(?:(\\d{1,7})m)?(?:(\\d{1,9})s)?(?:(\\d{1,9})ms)?");
    private static final List<Duration> UNITS = List.of(
            Duration.ofDays(1),
            Duration.ofHours(1),
            Duration.ofMinutes(1),
            Duration.ofSeconds(1),
            Duration.ofMillis(1));

    private DurationText() {}

    /** Returns null if the text is malformed. */
    public static @Nullable Duration parse(String text) {
        Matcher parts = DURATION.matcher(text);
        if (text.isEmpty() || !parts.matches()) {
            return null;
        }
        Duration total = Duration.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            if (parts.group(i + 1) != null) {
                total = total.plus(UNITS.get(i).multipliedBy(Long.parseLong(parts.group(i + 1))));
            }
        }
        return total;
    }
}
