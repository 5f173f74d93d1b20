package io.pharos.interop.agent;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The application code of one consumer in a generated program. A body is a number and an outcome: {@code GOOD},
 * {@code FAILS_ONCE} or {@code BAD}. Each call goes to the ledger as
 * {@code delivered PROGRAM MEMBER NANOS NUMBER SUCCESS}. Thread-safe.
 */
final class MessageHandler {
    private final Ledger ledger;
    private final String program;
    private final String member;
    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    MessageHandler(Ledger ledger, String program, String member) {
        this.ledger = ledger;
        this.program = program;
        this.member = member;
    }

    /** Returns whether the message was processed. */
    boolean handle(String body) {
        String[] words = body.split(" ", -1);
        boolean success = words[1].equals("GOOD") || (words[1].equals("FAILS_ONCE") && !failed.add(body));
        ledger.add("delivered", program, member, System.nanoTime(), words[0], success);
        return success;
    }

    /** Member 3 is the canary, which differs only in its group. */
    String group() {
        return member.equals("3") ? program + "-lane" : program;
    }
}
