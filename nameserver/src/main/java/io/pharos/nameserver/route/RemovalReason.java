package io.pharos.nameserver.route;

/** The reason why a broker or one of its topics was removed from the routes. */
enum RemovalReason {
    DELETED("deleted", "an operator deleted it at the name server"),
    UNANNOUNCED("unannounced", "the broker stopped registering it"),
    UNREGISTERED("unregistered", "the broker unregistered"),
    CONNECTION_CLOSED("connection closed", "the broker's connection closed"),
    CONNECTION_LOST("connection lost", "the broker's host, or the way to it, was lost"),
    SILENT("silent", "the broker became unresponsive"),
    NOT_BACK("did not come back", "the broker did not come back after the name server's restart"),
    OTHER_CLUSTER("came back in another cluster", "the broker came back in another cluster"),
    OTHER_NAME("came back under another broker name", "the broker came back under another name");

    private final String shown;
    private final String clause;

    RemovalReason(String shown, String clause) {
        this.shown = shown;
        this.clause = clause;
    }

    /** The wording for log lines. */
    String shown() {
        return shown;
    }

    /** The wording for use inside a sentence. */
    String clause() {
        return clause;
    }

    /** Whether the whole broker was removed, not just one topic. */
    boolean ofBroker() {
        return this != DELETED && this != UNANNOUNCED;
    }
}
