package io.pharos.http;

import java.util.List;
import java.util.Locale;

/** The operations of the API, with the templates of their paths. */
enum Operation {
    SEND("/v1/topics/{topic}/messages"),
    BATCH("/v1/topics/{topic}/batch"),
    RECALL("/v1/topics/{topic}/recall"),
    CANCEL_TIMER("/v1/topics/{topic}/timers/cancel"),
    LIST_TIMERS("/v1/topics/{topic}/timers/list"),
    RECEIVE("/v1/groups/{group}/topics/{topic}/receive"),
    ACK("/v1/groups/{group}/topics/{topic}/ack"),
    EXTEND("/v1/groups/{group}/topics/{topic}/extend"),
    BACKLOG("/v1/groups/{group}/topics/{topic}/backlog"),
    HEALTH("/healthz"),
    OPENAPI("/v1/openapi.json");

    private final String path;

    Operation(String path) {
        this.path = path;
    }

    String path() {
        return path;
    }

    String method() {
        return this == BACKLOG || isPublic() ? "GET" : "POST";
    }

    /** HAProxy checks with OPTIONS by default. */
    List<String> allowedMethods() {
        return this == HEALTH
                ? List.of("GET", "HEAD", "OPTIONS")
                : method().equals("GET") ? List.of("GET", "HEAD") : List.of(method());
    }

    /** Whether it needs no user. Its caller is no client of the cluster. */
    boolean isPublic() {
        return this == HEALTH || this == OPENAPI;
    }

    boolean storesMessages() {
        return this == SEND || this == BATCH;
    }

    /** Labels the metrics. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
