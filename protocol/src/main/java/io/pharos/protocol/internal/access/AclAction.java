package io.pharos.protocol.internal.access;

/** What an entry allows or denies. */
public enum AclAction {
    PUB,
    SUB,
    CREATE,
    UPDATE,
    DELETE,
    GET,
    LIST,
    ALL;

    /**
     * Reads a word in any case.
     *
     * @throws IllegalArgumentException with the known words
     */
    public static AclAction parse(String word) {
        return Words.parse(values(), "action", word);
    }

    /** The word of Apache RocketMQ, such as {@code Pub}. */
    @Override
    public String toString() {
        return Words.of(this);
    }
}
