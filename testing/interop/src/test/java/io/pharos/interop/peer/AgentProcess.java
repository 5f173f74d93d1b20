package io.pharos.interop.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The test's side of an agent process. It runs one command at a time, each with a timeout. */
final class AgentProcess {
    private static final String MARK = "@agent ";
    private static final int START_SECONDS = 180;

    private final ChildJvm child;
    private final BufferedReader responses;
    private final Writer orders;

    AgentProcess(ChildJvm child) {
        this.child = child;
        this.responses = child.process().inputReader(UTF_8);
        this.orders = child.process().outputWriter(UTF_8);
        bounded(this::readResponse, START_SECONDS);
    }

    ChildJvm child() {
        return child;
    }

    /** Sends a command and returns the words of its response, which must arrive within the given time. */
    synchronized List<String> order(int seconds, List<String> words) {
        try {
            String line =
                    words.stream().map(word -> URLEncoder.encode(word, UTF_8)).collect(Collectors.joining(" "));
            orders.write(line + "\n");
            orders.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the agent is gone; see " + child.directory(), e);
        }
        return bounded(this::readResponse, seconds);
    }

    private List<String> readResponse() {
        try {
            @Nullable String line = responses.readLine();
            while (line != null && !line.startsWith(MARK)) {
                line = responses.readLine();
            }
            if (line == null) {
                throw new IllegalStateException("the agent ended; see " + child.directory());
            }
            List<String> words = Arrays.stream(line.substring(MARK.length()).split(" ", -1))
                    .map(word -> URLDecoder.decode(word, UTF_8))
                    .toList();
            if (!words.get(0).equals("ok")) {
                throw new IllegalStateException("the agent failed: " + words);
            }
            return words.subList(1, words.size());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read from the agent", e);
        }
    }

    private static void onOwnThread(Runnable work) {
        Thread thread = new Thread(work, "agent-answer");
        thread.setDaemon(true);
        thread.start();
    }

    private <T> T bounded(Supplier<T> work, int seconds) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(work, AgentProcess::onOwnThread);
        try {
            return result.get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            child.kill();
            throw new IllegalStateException("no answer within " + seconds + " s; see " + child.directory(), e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for an agent", e);
        }
    }
}
