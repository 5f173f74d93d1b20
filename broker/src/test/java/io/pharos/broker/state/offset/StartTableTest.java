package io.pharos.broker.state.offset;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.state.position.Start;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartTableTest {
    /** Stores have these lines, so never change them. */
    @ParameterizedTest
    @CsvSource({
        "start 7 1000 990 true T@g,BINDING",
        "start 7 1000 990 idle T@g,IDLE",
        "start 7 1000 990 false T@g,PROVISIONAL"
    })
    void storedLineKeepsItsMeaning(String line, Start.State state) {
        StartTable table = new StartTable(logged -> {});

        table.replace(List.of(line));

        assertThat(table.find(new GroupTopic("g", "T"))).isEqualTo(new Start(7, 1000, 990, state));
        assertThat(table.lines()).containsExactly(line);
    }
}
