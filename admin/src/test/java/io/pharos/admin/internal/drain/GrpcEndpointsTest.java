package io.pharos.admin.internal.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.grpc.ListGrpcClients.Answer;
import io.pharos.protocol.internal.grpc.ListGrpcClients.Client;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GrpcEndpointsTest {
    private static Client client(String id, String endpoint) {
        return new Client(id, "10.0.0.9:1", endpoint, endpoint.startsWith("localhost"));
    }

    /** The endpoints that block, while broker b has these clients. */
    private static Set<String> blocking(List<Client> entering, Client... atB) {
        return GrpcEndpoints.dependent(entering, List.of(new Answer(List.of("b:8081"), List.of(atB), List.of())))
                .keySet();
    }

    @Test
    void oneClientThatHasMovedShowsThatItsEndpointIsShared() {
        List<Client> entering = List.of(client("1", "lb:443"), client("2", "lb:443"), client("3", "a:8081"));

        assertThat(blocking(entering)).containsExactly("a:8081", "lb:443");
        assertThat(blocking(entering, client("1", ""))).containsExactly("a:8081");
    }

    @Test
    void responseOfRelease12HasNoPinnedProducers() {
        String body = "{\"endpoints\":[{\"address\":\"b:8081\"}],\"clients\":[]}";

        assertThat(Answer.decode(StandardCharsets.UTF_8.encode(body)))
                .isEqualTo(new Answer(List.of("b:8081"), List.of(), List.of()));
    }

    @Test
    void aListThatNamesAnotherGroupDoesNotBlock() {
        assertThat(blocking(List.of(client("1", "a:8081;b:8081"), client("2", "a:8081;a2:8081"))))
                .containsExactly("a:8081;a2:8081");
    }

    @Test
    void equalLoopbackAddressesOnTwoHostsAreNotOneEndpoint() {
        assertThat(blocking(List.of(client("1", "localhost:8081")), client("2", "localhost:8081")))
                .containsExactly("localhost:8081");
    }
}
