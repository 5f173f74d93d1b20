package io.pharos.bench.process;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A load in a process of its own. It runs one turn for each line of its standard input, and responds with a line. */
public final class LoadProcess implements Closeable {
    /** Starts a response, and tells it from the lines that the process logs. */
    public static final String DONE = "done ";

    private final Process process;

    public LoadProcess(List<String> command) throws IOException {
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    public long pid() {
        return process.pid();
    }

    /** Returns the response without its prefix. */
    public String call(String request) {
        try {
            process.outputWriter(StandardCharsets.UTF_8)
                    .append(request)
                    .append('\n')
                    .flush();
            return process.inputReader(StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(DONE))
                    .findFirst()
                    .orElseThrow(() -> new IOException("the load failed at [" + request + "] with the error above"))
                    .substring(DONE.length());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        Processes.kill(process);
    }
}
