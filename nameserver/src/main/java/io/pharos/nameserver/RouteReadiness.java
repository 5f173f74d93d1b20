package io.pharos.nameserver;

import io.pharos.nameserver.route.Routes;
import io.pharos.server.http.Check;
import java.time.Duration;

/** The readiness check: whether a running name server should receive traffic. Thread-safe. */
final class RouteReadiness implements Check {
    private final Routes routes;

    RouteReadiness(Routes routes) {
        this.routes = routes;
    }

    @Override
    public Verdict look() {
        Duration withheld = routes.withheldFor();
        return withheld.isZero()
                ? Verdict.good("ready")
                : Verdict.bad("route queries are not answered for another "
                        + withheld.plusMillis(999).toSeconds()
                        + " s, but for topics known from before the start: needWaitForService is true");
    }
}
