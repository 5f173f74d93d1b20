package io.pharos.broker.frontend.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.frontend.message.InvalidInput;
import io.pharos.protocol.broker.PopReceipt;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HandlesTest {
    private final Random random = new Random(7);

    private Handles.Receipt receipt() {
        long offset = random.nextLong(Long.MAX_VALUE);
        PopReceipt receipt = new PopReceipt(
                offset,
                random.nextLong(Long.MAX_VALUE),
                0,
                0,
                random.nextInt(3),
                "broker:" + random.nextInt(),
                random.nextInt(1_024),
                offset);
        return new Handles.Receipt("g", "T", receipt, random.nextLong(Long.MAX_VALUE));
    }

    @Test
    void handlesSurviveTheirTextAlsoWithTheSeparatorInABrokerName() {
        for (int i = 0; i < 1_000; i++) {
            Handles.Receipt receipt = receipt();
            Handles.Transaction transaction =
                    new Handles.Transaction(receipt.brokerName(), i, receipt.physicalOffset());

            assertThat(Handles.Receipt.parse("g", "T", receipt.text())).isEqualTo(receipt);
            assertThat(Handles.Transaction.parse("T", transaction.text("T"))).isEqualTo(transaction);
        }
    }

    @Test
    void anyChangedOrMissingCharacterIsRefused() {
        String text = receipt().text();
        for (int i = 0; i < text.length(); i++) {
            String changed = text.substring(0, i) + (text.charAt(i) == '1' ? '2' : '1') + text.substring(i + 1);
            String shortened = text.substring(0, i);

            assertThatThrownBy(() -> Handles.Receipt.parse("g", "T", changed)).isInstanceOf(InvalidInput.class);
            assertThatThrownBy(() -> Handles.Receipt.parse("g", "T", shortened)).isInstanceOf(InvalidInput.class);
        }
    }

    @Test
    void handleIsBoundToItsGroupTopicAndKind() {
        String receipt = receipt().text();
        String transaction = new Handles.Transaction("b", 1, 2).text("T");

        assertThatThrownBy(() -> Handles.Receipt.parse("other", "T", receipt))
                .hasMessageContaining("no receipt handle");
        assertThatThrownBy(() -> Handles.Receipt.parse("g", "Other", receipt))
                .hasMessageContaining("no receipt handle");
        assertThatThrownBy(() -> Handles.Receipt.parse("g", "T", transaction))
                .hasMessageContaining("no receipt handle");
        assertThatThrownBy(() -> Handles.Transaction.parse("Other", transaction))
                .hasMessageContaining("no transaction id");
    }
}
