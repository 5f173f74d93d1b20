package io.pharos.protocol.internal.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ListGroupLagsTest {
    @Test
    void bodyKeepsItsFieldNames() {
        String json = """
                [{"name":"g","online":{"clientIds":["c"],"topics":["t"],"messageModel":"CLUSTERING"},
                "hasFindings":true,"paused":true,"liteParent":"p","ageMillis":5,"topics":[{"name":"t","left":true,"unconsumed":2}]}]""";

        assertThat(ListGroupLags.decodeGroups(UTF_8.encode(json)))
                .containsExactly(new ListGroupLags.Group(
                        "g",
                        new ListGroupLags.Online(List.of("c"), List.of("t"), "CLUSTERING"),
                        true,
                        true,
                        "p",
                        5,
                        List.of(new ListGroupLags.Topic("t", true, 2))));
    }
}
