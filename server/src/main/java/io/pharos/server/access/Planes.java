package io.pharos.server.access;

import io.pharos.protocol.frame.RequestSpec;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The only place that assigns each request of a server to its plane. Immutable. */
public final class Planes {
    private final Map<RequestSpec<?>, Plane> byRequest;

    /**
     * Creates the assignment from the requests of each plane.
     *
     * @throws IllegalArgumentException when a request is in two of them
     */
    public Planes(Map<Plane, Set<RequestSpec<?>>> requests) {
        Map<RequestSpec<?>, Plane> planes = new HashMap<>();
        new EnumMap<>(requests)
                .forEach((plane, specs) -> specs.forEach(spec -> {
                    Plane other = planes.put(spec, plane);
                    if (other != null) {
                        throw new IllegalArgumentException(spec.name() + " belongs to both " + other + " and " + plane);
                    }
                }));
        this.byRequest = Map.copyOf(planes);
    }

    /** All requests that have a plane. */
    public Set<RequestSpec<?>> requests() {
        return byRequest.keySet();
    }

    /** The plane of a request. Throws {@link IllegalArgumentException} if it has none. */
    public Plane of(RequestSpec<?> request) {
        Plane plane = byRequest.get(request);
        if (plane == null) {
            throw new IllegalArgumentException(request.name() + " belongs to no plane");
        }
        return plane;
    }
}
