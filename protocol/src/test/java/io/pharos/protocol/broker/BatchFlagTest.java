package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Language;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Apache's C++ client 2.2.0 sends a batch with the code of a single send, and writes booleans as digits. */
class BatchFlagTest {
    @ParameterizedTest
    @CsvSource({"1, true", "0, false", "true, true", "false, false"})
    void batchFlagIsADigitOrAWord(String flag, boolean isBatch) {
        ExtFields header = ExtFields.builder()
                .put("b", "orders")
                .put("e", 0)
                .put("k", "0")
                .put("m", flag)
                .build();
        Command command = new Command(310, Language.CPP, 0, 1, 0, null, header, Command.NO_BODY);

        assertThat(SendMessage.SHORT.decode(command).batch()).isEqualTo(isBatch);
    }
}
