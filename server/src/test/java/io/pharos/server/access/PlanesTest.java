package io.pharos.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.namesrv.BrokerHeartbeat;
import io.pharos.protocol.namesrv.GetRouteInfo;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PlanesTest {
    @Test
    void requestBelongsToOnlyOnePlane() {
        Planes planes =
                new Planes(Map.of(Plane.CLIENT, Set.of(GetRouteInfo.SPEC), Plane.BROKER, Set.of(BrokerHeartbeat.SPEC)));

        assertThat(planes.of(BrokerHeartbeat.SPEC)).isEqualTo(Plane.BROKER);
        assertThatThrownBy(() -> new Planes(
                        Map.of(Plane.CLIENT, Set.of(GetRouteInfo.SPEC), Plane.BROKER, Set.of(GetRouteInfo.SPEC))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("GET_ROUTEINFO_BY_TOPIC belongs to both");
    }
}
