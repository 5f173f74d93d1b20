package io.pharos.app.messaging;

import io.pharos.app.cli.Times;
import io.pharos.base.Clock;
import io.pharos.client.consumer.StartPosition;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/**
 * The value of {@code --from}.
 *
 * @param time null for {@code earliest} and {@code latest}
 */
record Start(StartPosition position, @Nullable Instant time) {
    static final Start EARLIEST = new Start(StartPosition.EARLIEST, null);
    static final Start LATEST = new Start(StartPosition.LATEST, null);

    /** Parses {@code earliest}, {@code latest} or a time. */
    static final class Converter implements ITypeConverter<Start> {
        @Override
        public Start convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "earliest" -> EARLIEST;
                case "latest" -> LATEST;
                default -> {
                    Instant time = Times.instant(text, Clock.system());
                    yield new Start(StartPosition.at(time), time);
                }
            };
        }
    }
}
