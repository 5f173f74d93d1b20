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
record FromOption(StartPosition position, @Nullable Instant time) {
    static final FromOption EARLIEST = new FromOption(StartPosition.EARLIEST, null);
    static final FromOption LATEST = new FromOption(StartPosition.LATEST, null);

    /** Parses {@code earliest}, {@code latest} or a time. */
    static final class Converter implements ITypeConverter<FromOption> {
        @Override
        public FromOption convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "earliest" -> EARLIEST;
                case "latest" -> LATEST;
                default -> {
                    Instant time = Times.instant(text, Clock.system());
                    yield new FromOption(StartPosition.at(time), time);
                }
            };
        }
    }
}
