package io.pharos.simulation.scenario;

import java.util.List;

/** The topics and users that every scenario starts with. */
public final class Names {
    /** Has ordering keys, and the messages of bystanders. */
    public static final String ORDERS = "orders";

    /** Nobody reads it before the end, so all its messages are a backlog. */
    public static final String ARCHIVE = "archive";

    /** Is deleted and created again. Some of its messages are timed. */
    public static final String SCRATCH = "scratch";

    /** Has the timers with names. Only a scenario that uses it creates it. */
    public static final String DEADLINES = "deadlines";

    /** Has a time to live. Only a scenario that uses it creates it. */
    public static final String CODES = "codes";

    public static final int CODE_TTL_SECONDS = 40;
    public static final String CODE_GROUP = "sms";

    /** Revoked users try to send to it. */
    public static final String PROBE = "probe";

    /** The user of all applications, which no command changes. */
    public static final String APPLICATION_USER = "shop";

    public static final String TRANSACTION_GROUP = "checkout";

    public static final List<String> REVOCABLE_USERS = List.of("temp1", "temp2", "temp3");

    /** Has a right to {@link #SCRATCH}, which ends with that topic's deletion. */
    public static final String FORMER_OWNER = "former";

    private Names() {}

    /** A client such as {@code go-keyed-2} is another instance of the program {@code go-keyed}. */
    public static String programOf(String client) {
        int last = client.length() - 1;
        return Character.isDigit(client.charAt(last)) ? client.substring(0, client.lastIndexOf('-')) : client;
    }
}
