package io.pharos.broker.state.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Registrations that are too large for one body. */
class RegistrationBodiesTest {
    @Test
    void topicsWithManyAttributesAreSplitAlthoughTheirBytesFit() {
        Map<String, TopicConfig> topics = new TreeMap<>();
        for (int i = 0; i < 20; i++) {
            topics.put("t" + i, new TopicConfig("t" + i, 4, 4, 6, 0, false, "SINGLE_TAG", Map.of("a", "1", "b", "2")));
        }
        Registration full = new Registration(new DataVersion(0, 1, 1), topics, Map.of(), List.of());

        assertThat(new RegistrationBodies(RegistrarSettings.DEFAULT.size(), 60).of(full))
                .hasSize(1);
        assertThat(new RegistrationBodies(RegistrarSettings.DEFAULT.size(), 59).of(full))
                .map(piece -> RegistrationCodec.decode(Command.VERSION, piece.compressed(), piece.bytes())
                        .topics()
                        .size())
                .containsExactly(10, 10);
    }

    @Test
    void piecesHoldAllTopicsForAnySizeLimit() {
        Map<String, TopicConfig> topics = new TreeMap<>();
        for (int i = 0; i < 20; i++) {
            // With a flag that the deflated form lacks.
            topics.put("t" + i, new TopicConfig("t" + i, 4, 4, 6, 1, false, "SINGLE_TAG", Map.of()));
        }
        Registration full = new Registration(new DataVersion(0, 1_700_000_000_000L, 1), topics, Map.of(), List.of());
        for (int bound = 500; bound < 1_000; bound++) {
            Map<String, TopicConfig> registered = new TreeMap<>();
            for (EncodedRegistration.Body piece :
                    new RegistrationBodies(new RegistrarSettings.Size(bound, 8, 1_000)).of(full)) {
                assertThat(piece.bytes().remaining()).isLessThanOrEqualTo(bound);
                registered.putAll(RegistrationCodec.decode(Command.VERSION, piece.compressed(), piece.bytes())
                        .topics());
            }
            assertThat(registered).as("bound %d", bound).isEqualTo(topics);
        }
    }
}
