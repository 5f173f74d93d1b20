package io.pharos.interop.agent;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The command loop of an agent that runs many commands at once. A command starts with an id. Its outcome goes to the
 * ledger as {@code done ID WORDS...} or {@code failed ID REASON}.
 */
final class BackgroundCommands {
    static final String LEDGER = "events.txt";

    private BackgroundCommands() {}

    static void serve(Ledger ledger, Agent.Orders commands) throws IOException {
        ExecutorService threads = Executors.newCachedThreadPool();
        Agent.serve(words -> {
            threads.execute(() -> {
                try {
                    ledger.add(
                            "done", words.get(0), String.join(" ", commands.carryOut(words.subList(1, words.size()))));
                } catch (Exception | LinkageError failure) {
                    failure.printStackTrace();
                    ledger.add("failed", words.get(0), failure + " by " + failure.getCause());
                }
            });
            return List.of();
        });
    }
}
