package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * Runs {@code pharos} commands with the build on its class path. {@code start INPUT ARGUMENT...} starts one, and {@code wait}
 * returns the exit code, standard output and standard error of the latest one that it has not returned yet.
 */
public final class CommandAgent {
    private final String nameServer;
    private final Deque<FutureTask<List<String>>> running = new ArrayDeque<>();

    private CommandAgent(String nameServer) {
        this.nameServer = nameServer;
    }

    /** The argument is the name server's address. */
    public static void main(String[] args) throws IOException {
        Agent.serve(new CommandAgent(args[0])::execute);
    }

    private List<String> execute(List<String> words) throws Exception {
        if (words.get(0).equals("wait")) {
            return running.pop().get();
        }
        FutureTask<List<String>> command = new FutureTask<>(() -> run(words.get(1), words.subList(2, words.size())));
        running.push(command);
        new Thread(command, "command").start();
        return List.of();
    }

    /** Calls what {@code main} calls, which would end the process. */
    private List<String> run(String input, List<String> arguments) throws ReflectiveOperationException {
        // The package of the environment differs between releases.
        Method run = Stream.of(Class.forName("io.pharos.app.Main").getDeclaredMethods())
                .filter(method -> method.getName().equals("run") && method.getParameterCount() == 4)
                .findFirst()
                .orElseThrow();
        Class<?> type = run.getParameterTypes()[0];
        Object environment = type.getConstructor(Map.class, InputStream.class, boolean.class, boolean.class)
                .newInstance(
                        Map.of("NAMESRV_ADDR", nameServer),
                        new ByteArrayInputStream(input.getBytes(UTF_8)),
                        false,
                        false);
        run.setAccessible(true);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Object code = run.invoke(
                null,
                environment,
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                arguments.toArray(String[]::new));
        return List.of(code.toString(), out.toString(), err.toString());
    }
}
