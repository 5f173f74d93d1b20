package io.pharos.interop.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The application code of one consumer in a generated program. A body is a number and an outcome: {@code GOOD},
 * {@code FAILS_ONCE}, {@code BAD} or {@code SCRIPTED FILE}. The file says {@code hang}, {@code fail} or {@code crash}, and
 * without it the message is good. Each call goes to the ledger as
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
        String[] words = body.split(" ", 3);
        boolean success = words[1].equals("GOOD")
                || (words[1].equals("FAILS_ONCE") && !failed.add(body))
                || (words[1].equals("SCRIPTED") && follow(Path.of(words[2])));
        ledger.add("delivered", program, member, System.nanoTime(), words[0], success);
        return success;
    }

    /** Only member 4 has a process of its own. */
    private boolean follow(Path script) {
        String action = read(script);
        for (; action.equals("hang"); action = read(script)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
        if (action.equals("crash") && member.equals("4")) {
            Runtime.getRuntime().halt(1);
        }
        return action.equals("succeed");
    }

    private static String read(Path script) {
        try {
            return Files.readString(script);
        } catch (NoSuchFileException ended) {
            return "succeed";
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Member 3 is the canary, which differs only in its group. */
    String group() {
        return member.equals("3") ? program + "-lane" : program;
    }
}
