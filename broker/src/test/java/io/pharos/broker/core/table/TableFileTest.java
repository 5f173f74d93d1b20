package io.pharos.broker.core.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.state.offset.MemoryFileOps;
import io.pharos.protocol.broker.TopicTable;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TableFileTest {
    private static final Path FILE = Path.of("/store/config/topics.json");
    private static final Path SET_ASIDE = Path.of("/store/config/topics.json.damaged-1");
    private static final String GOOD = "{\"topicConfigTable\":{}}";

    private final MemoryFileOps files = new MemoryFileOps();

    @Test
    void missingFileLoadsAsEmpty() throws IOException {
        assertThat(open().load("to start without topics")).isEmpty();
    }

    @Test
    void corruptFileFailsEveryStartupUntilAnOperatorActs() throws IOException {
        files.put(FILE, "");
        for (int start = 0; start < 3; start++) {
            assertThatThrownBy(() -> open().load("to start without topics"))
                    .isInstanceOf(IOException.class)
                    .hasMessage("no copy of " + FILE + " can be read; restore a valid one, such as " + FILE
                            + ".bak of an Apache RocketMQ broker, or delete the corrupt ones, " + FILE
                            + ".damaged-*, to start without topics");
        }

        files.put(FILE, GOOD);
        assertThat(open().load("to start without topics")).hasValue(GOOD.getBytes(UTF_8));

        files.delete(FILE);
        files.delete(SET_ASIDE);
        assertThat(open().load("to start without topics")).isEmpty();
    }

    private TableFile open() {
        return new TableFile(FILE, TopicTable::decode, files);
    }
}
