package io.pharos.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeySuggestionsTest {
    @Test
    void onlyTyposGetASuggestionAndTimesNameTheirUnit(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("broker.conf"), "storePathIndex=/x\ntransactionTimeout=20\n");

        assertThat(BrokerConfig.reader().file(file).build().remarks())
                .anySatisfy(line -> assertThat(line).contains("storePathIndex").doesNotContain("did you mean"))
                .anySatisfy(line -> assertThat(line).contains("transactionTimeOut? Its unit is milliseconds."));
    }
}
