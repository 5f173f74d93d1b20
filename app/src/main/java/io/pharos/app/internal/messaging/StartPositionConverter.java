package io.pharos.app.internal.messaging;

import io.pharos.app.internal.cli.Times;
import io.pharos.base.Clock;
import io.pharos.client.consumer.StartPosition;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;

/** Parses {@code earliest}, {@code latest} or a time. */
final class StartPositionConverter implements ITypeConverter<StartPosition> {
    @Override
    public StartPosition convert(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "earliest" -> StartPosition.EARLIEST;
            case "latest" -> StartPosition.LATEST;
            default -> StartPosition.at(Times.instant(text, Clock.system()));
        };
    }
}
