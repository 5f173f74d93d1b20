package io.pharos.http.internal;

import java.util.Locale;

/** The operations of the API, with the templates of their paths. */
enum Operation {
    SEND("/v1/topics/{topic}/messages"),
    BATCH("/v1/topics/{topic}/batch"),
    RECALL("/v1/topics/{topic}/recall"),
    RECEIVE("/v1/groups/{group}/topics/{topic}/receive"),
    ACK("/v1/groups/{group}/topics/{topic}/ack"),
    EXTEND("/v1/groups/{group}/topics/{topic}/extend"),
    OPENAPI("/v1/openapi.json");

    private final String path;

    Operation(String path) {
        this.path = path;
    }

    String path() {
        return path;
    }

    String method() {
        return this == OPENAPI ? "GET" : "POST";
    }

    boolean storesMessages() {
        return this == SEND || this == BATCH;
    }

    /** Labels the metrics. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
