package io.pharos.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.pharos.broker.frontend.message.InvalidInput;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.broker.frontend.message.ReservedProperties;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Coverage-guided: any input is accepted or refused with a problem, and an accepted message is stored with the properties that
 * it has given. The first byte chooses the parser. No method here has a record in its signature, which would break Jazzer.
 */
@Tag(Tags.FUZZ)
class RequestFuzz {
    @FuzzTest
    void request(byte[] bytes) {
        if (bytes.length == 0) {
            return;
        }
        ByteBuffer body = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
        String text = new String(bytes, 1, bytes.length - 1, ISO_8859_1);
        try {
            switch (bytes[0]) {
                case 'b' -> OperationBodies.batch(body).forEach(RequestFuzz::prepare);
                case 'r' -> OperationBodies.receive(body);
                case 'e' ->
                    OperationBodies.extend(body)
                            .receipts
                            .forEach(receipt -> ReceiptText.parse(new RequestPath(Operation.ACK, "g", "T"), receipt));
                case 'p' -> RequestPath.parse(text);
                case 'a' -> BasicAuthentication.parse("Basic " + text);
                case 'o' -> BrowserGuard.checkHost(text);
                default -> prepare(MessageFields.of(headersOf(text), ByteBuffer.wrap(bytes)));
            }
        } catch (Problem | InvalidInput refused) {
            assertThat(refused.getMessage()).isNotBlank();
        }
    }

    /** Each line is the value of one of the known headers. */
    private static HttpHeaders headersOf(String text) {
        HttpHeaders headers =
                DefaultHttpHeadersFactory.headersFactory().withValidation(false).newHeaders();
        List<String> names = Stream.concat(MessageFields.HEADERS.stream(), MessageFields.PROPERTY_HEADERS.stream())
                .toList();
        String[] lines = text.split("\n", names.size());
        for (int i = 0; i < lines.length; i++) {
            if (!lines[i].isEmpty()) {
                headers.add(names.get(i), lines[i]);
            }
        }
        MessageFields.checkHeaders(headers, Operation.SEND);
        return headers;
    }

    private static void prepare(MessageFields fields) {
        PreparedMessage message = fields.prepare("T", "id", 1_000, 0);
        Map<String, String> stored = MessageProperties.parse(message.properties());
        assertThat(stored.get(ReservedProperties.MESSAGE_GROUP)).isEqualTo(message.orderingKey());
        assertThat(stored.get(Deduplication.IDEMPOTENCY_KEY)).isEqualTo(message.idempotencyKey());
        assertThat(stored).containsEntry(MessageProperties.UNIQUE_KEY, "id").doesNotContainKey(MessageProperties.HALF);
    }
}
