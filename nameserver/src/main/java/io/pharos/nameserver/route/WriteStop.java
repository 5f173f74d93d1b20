package io.pharos.nameserver.route;

/** A reason why write permission is removed from a broker group's registered queues. */
enum WriteStop {
    BROKER_FENCE("a fence of the broker"),
    TOPIC_FENCE("a fence of the topic"),
    TOPIC_ON_BROKER_FENCE("a fence of the topic on the broker"),
    SUSPECT("a silent master"),
    NO_MASTER("no master, a slave may stand in");

    private final String clause;

    WriteStop(String clause) {
        this.clause = clause;
    }

    /** The wording for use inside a sentence. */
    String clause() {
        return clause;
    }
}
