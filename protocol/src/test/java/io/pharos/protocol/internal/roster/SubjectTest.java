package io.pharos.protocol.internal.roster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SubjectTest {
    /** Name servers store these keys. Add to them, but never change one. */
    @Test
    void keysOfMissedChangesKeepTheirForm() {
        assertThat(Subject.namespace("b")).isEqualTo("PHAROS_MISSED_b");
        assertThat(Stream.of(Subject.Type.values()).map(type -> type.of("shop").key()))
                .containsExactlyInAnyOrder(
                        "SETTING:shop",
                        "USER:fb54f3c5-992b-36d0-81bb-16e8e92d968d",
                        "QUOTA:fb54f3c5-992b-36d0-81bb-16e8e92d968d",
                        "GROUP:shop",
                        "TOPIC:shop",
                        "DELETED_GROUP:shop",
                        "DELETED_TOPIC:shop",
                        "PURGED_TOPIC:shop");
    }
}
