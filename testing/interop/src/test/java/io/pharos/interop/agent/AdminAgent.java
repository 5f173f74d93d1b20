package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/**
 * Runs many {@code mqadmin} sub-commands in one process, because startup takes seconds. The command {@code SECONDS
 * ARGUMENTS...} runs one and responds with its state (done, or still running after the given time), its output and its
 * errors. The command {@code idle} responds whether all sub-commands have ended, and have shut their clients down.
 */
public final class AdminAgent {
    private static final String THREAD = "mqadmin";

    private AdminAgent() {}

    /** Serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        Agent.serve(words -> words.get(0).equals("idle")
                ? List.of(Boolean.toString(isIdle()))
                : run(Integer.parseInt(words.get(0)), words.subList(1, words.size())));
    }

    private static boolean isIdle() throws ReflectiveOperationException {
        Field clients = MQClientManager.class.getDeclaredField("factoryTable");
        clients.setAccessible(true);
        return ((Map<?, ?>) clients.get(MQClientManager.getInstance())).isEmpty()
                && Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals(THREAD));
    }

    /** Each run adds new sub-commands, but would use the first ones, which may keep a client that they have shut down. */
    private static void forgetSubCommands() throws IllegalAccessException {
        for (Field field : MQAdminStartup.class.getDeclaredFields()) {
            if (field.getType() == List.class) {
                field.setAccessible(true);
                ((List<?>) field.get(null)).clear();
            }
        }
    }

    private static List<String> run(int seconds, List<String> arguments)
            throws InterruptedException, IllegalAccessException {
        forgetSubCommands();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream standardOut = System.out;
        PrintStream standardErr = System.err;
        System.setOut(new PrintStream(out, true, UTF_8));
        System.setErr(new PrintStream(err, true, UTF_8));
        try {
            String[] words = arguments.toArray(String[]::new);
            Thread thread = new Thread(() -> MQAdminStartup.main0(words, null), THREAD);
            thread.setDaemon(true);
            thread.start();
            boolean running = !FastShutdown.await(thread, TimeUnit.SECONDS.toMillis(seconds));
            if (running) {
                thread.interrupt();
                FastShutdown.await(thread, TimeUnit.SECONDS.toMillis(5));
            }
            return List.of(running ? "running" : "done", out.toString(UTF_8), err.toString(UTF_8));
        } finally {
            System.setOut(standardOut);
            System.setErr(standardErr);
        }
    }
}
