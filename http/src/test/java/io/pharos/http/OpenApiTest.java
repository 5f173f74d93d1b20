package io.pharos.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.pharos.testkit.ManualTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds {@code openapi.json} and the manual to what the parsers accept. {@link ApiClient} checks the responses of all other tests. */
class OpenApiTest {
    private static final JsonNode SCHEMAS = Description.FILE.at("/components/schemas");

    private static List<String> namesIn(JsonNode object) {
        return object.properties().stream().map(Map.Entry::getKey).toList();
    }

    @Test
    void fileHasExactlyTheOperations() {
        assertThat(namesIn(Description.FILE.get("paths")))
                .containsExactlyElementsOf(
                        Stream.of(Operation.values()).map(Operation::path).toList());
        for (Operation operation : Operation.values()) {
            assertThat(namesIn(Description.FILE.get("paths").get(operation.path())))
                    .containsExactly(operation.method().toLowerCase(Locale.ROOT));
        }
    }

    @Test
    void fileHasExactlyTheFieldsHeadersAndCodes() {
        assertThat(namesIn(SCHEMAS.at("/Message/properties"))).isEqualTo(MessageFields.FIELDS);
        assertThat(namesIn(SCHEMAS.at("/Receive/properties"))).isEqualTo(OperationBodies.RECEIVE_FIELDS);
        assertThat(Description.of(Operation.SEND).get("parameters").findValuesAsText("name"))
                .isEqualTo(MessageFields.HEADERS);
        assertThat(SCHEMAS.at("/Code/description").asText())
                .endsWith(Stream.of(ProblemCode.values())
                        .map(ProblemCode::text)
                        .collect(Collectors.joining(", ", ": ", ".")));
    }

    @Test
    void receiveHasTheDefaultsOfTheFile() {
        OperationBodies.Receive defaults = OperationBodies.receive(ByteBuffer.allocate(0));

        assertThat(SCHEMAS.get("Receive").findValuesAsText("default"))
                .map(Integer::valueOf)
                .containsExactly(defaults.max, defaults.waitSeconds, defaults.invisibleSeconds);
    }

    @Test
    void parsersHaveTheRequiredFieldsAndTheRangesOfTheFile() throws IOException {
        check(Operation.BATCH, OperationBodies::batch, "{'messages':[{'text':'x'}]}");
        check(Operation.CANCEL_TIMER, OperationBodies::timerName, "{'name':'n'}");
        check(
                Operation.LIST_TIMERS,
                body -> TimerOperations.listing("T", body),
                "{'name':'n','from':'2030-01-01T00:00:00Z','to':'2031-01-01T00:00:00Z','limit':1,'cursor':'1:1:a'}");
        check(Operation.RECALL, OperationBodies::recall, "{'handle':'h'}");
        check(
                Operation.RECEIVE,
                OperationBodies::receive,
                "{'max':1,'waitSeconds':1,'invisibleSeconds':1,'tags':['t'],'sql':null}");
        check(Operation.ACK, OperationBodies::ack, "{'receipts':['r'],'failures':[{'receipt':'s'}]}");
        check(Operation.EXTEND, OperationBodies::extend, "{'receipts':['r'],'invisibleSeconds':1}");
    }

    /** Changes one field of a valid example at a time. */
    private static void check(Operation operation, Consumer<ByteBuffer> parser, String example) throws IOException {
        JsonNode schema = Description.FILE.at(Description.of(operation)
                .get("requestBody")
                .findValue("$ref")
                .asText()
                .substring(1));
        ObjectNode valid = (ObjectNode) Description.JSON.readTree(example.replace('\'', '"'));
        assertThat(namesIn(valid)).isEqualTo(namesIn(schema.get("properties")));
        for (String name : namesIn(valid)) {
            JsonNode field = schema.get("properties").get(name);
            boolean isRequired = schema.path("required").toString().contains('"' + name + '"');
            assertThat(accepts(parser, valid.deepCopy().without(name)))
                    .as("without %s", name)
                    .isNotEqualTo(isRequired);
            for (int beyond = 0; beyond <= 1; beyond++) {
                List<ObjectNode> limits = new ArrayList<>();
                if (field.has("maximum")) {
                    limits.add(valid.deepCopy().put(name, field.get("maximum").asInt() + beyond));
                    limits.add(valid.deepCopy().put(name, field.get("minimum").asInt() - beyond));
                } else if (field.has("maxItems")) {
                    limits.add(valid.deepCopy());
                    limits.get(0)
                            .putArray(name)
                            .addAll(Collections.nCopies(
                                    field.get("maxItems").asInt() + beyond,
                                    valid.get(name).get(0)));
                }
                for (ObjectNode request : limits) {
                    assertThat(accepts(parser, request))
                            .as("%s of %s, %d beyond its limit", name, operation, beyond)
                            .isEqualTo(beyond == 0);
                }
            }
        }
    }

    private static boolean accepts(Consumer<ByteBuffer> parser, JsonNode request) {
        try {
            parser.accept(ByteBuffer.wrap(request.toString().getBytes(UTF_8)));
            return true;
        } catch (Problem refused) {
            return false;
        }
    }

    @Test
    void manualListsEveryCode() throws IOException {
        new ManualTable("http-api.md", "### Codes")
                .check(Stream.of(ProblemCode.values())
                        .map(code -> "| " + code.status() + " | `" + code.text() + "` | "
                                + code.remedy().replace('\'', '`') + " |")
                        .toList());
    }
}
