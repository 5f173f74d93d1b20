package io.pharos.protocol.internal.roster;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A broker of an outdated group that has tried to register lately. It is in no route, so the tools find it only by this. */
public record RefusedBroker(String name, long id, String address) {
    /** The field of the response to {@link GetBrokerRoster} that has a line {@code ID ADDRESS NAME} for each. */
    public static final String FIELD = "refused";

    public static String format(List<RefusedBroker> brokers) {
        return brokers.stream()
                .map(broker -> broker.id + " " + broker.address + " " + broker.name)
                .collect(Collectors.joining("\n"));
    }

    /** Skips malformed lines. */
    public static List<RefusedBroker> parse(@Nullable String field) {
        return Stream.ofNullable(field)
                .flatMap(String::lines)
                .map(line -> line.split(" ", 3))
                .filter(words -> words.length == 3 && words[0].matches("\\d{1,18}"))
                .map(words -> new RefusedBroker(words[2], Long.parseLong(words[0]), words[1]))
                .toList();
    }
}
