package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.statelog.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoredOriginsTest {
    @Test
    void everyMarkHasItsStoredValue() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/test/resources/formats/origins.txt")))
                .filteredOn(line -> !line.startsWith("#"))
                .containsExactlyInAnyOrderElementsOf(Stream.of(Origin.values())
                        .map(origin -> origin + " " + Long.toHexString(origin.mark(0)))
                        .toList());
    }
}
