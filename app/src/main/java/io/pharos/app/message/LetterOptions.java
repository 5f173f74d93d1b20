package io.pharos.app.message;

import io.pharos.admin.internal.message.LetterFilter;
import io.pharos.app.cli.Output;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select dead letters. */
final class LetterOptions {
    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "Became a dead letter at or after, for example 2h (ago).")
    private @Nullable Instant from;

    @Option(
            names = "--to",
            converter = RangeEnd.Converter.class,
            paramLabel = "TIME",
            description = "Became a dead letter at or before. A date means the start of that day.")
    private @Nullable RangeEnd to;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Was sent to this topic.")
    private @Nullable String topic;

    @Option(names = "--tag", paramLabel = "TAG", description = "Has this tag or, except in a drop, one of 'a || b'.")
    private @Nullable String tag;

    @Option(names = "--key", paramLabel = "KEY", description = "Has this key or ordering key.")
    private @Nullable String key;

    @Option(
            names = "--cause",
            paramLabel = "TEXT",
            description = "Its failure, as its consumer has recorded it, contains this.")
    private @Nullable String cause;

    LetterFilter get() {
        return new LetterFilter(from, to == null ? null : to.time(), topic, tag, key, cause);
    }

    /** As {@link #get}, with a notice on the meaning of a date. */
    LetterFilter read(Output output) {
        if (to != null && to.day() != null) {
            output.notice("--to " + to.day() + " means the start of that day; to include the day, give --to "
                    + to.day().plusDays(1));
        }
        return get();
    }
}
