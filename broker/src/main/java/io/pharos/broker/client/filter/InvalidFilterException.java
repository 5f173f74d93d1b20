package io.pharos.broker.client.filter;

/** A filter expression is malformed or exceeds a limit. The message is safe to log and to send to a client. */
public final class InvalidFilterException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    InvalidFilterException(String problem) {
        super("invalid SQL92 filter: " + problem);
    }
}
