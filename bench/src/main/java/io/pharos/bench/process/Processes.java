package io.pharos.bench.process;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts the processes of all benchmarks. */
public final class Processes {
    public static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

    private Processes() {}

    /** The command that runs a class on this JDK. The list can be changed. */
    public static List<String> java(List<String> options, String classPath, String... mainClassAndArguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-cp", classPath));
        command.addAll(List.of(mainClassAndArguments));
        return command;
    }

    /** Prepares a server that runs in the directory of its log. */
    public static ProcessBuilder server(List<String> command, Path log) {
        File home = log.toFile().getParentFile();
        ProcessBuilder builder = new ProcessBuilder(command).directory(home);
        builder.environment().put("ROCKETMQ_HOME", String.valueOf(home));
        return builder.redirectErrorStream(true).redirectOutput(log.toFile());
    }

    /** Starts a server, and waits until its log has a text. */
    public static Process startUntil(String text, List<String> command, Path log) throws IOException {
        Process process = server(command, log).start();
        long start = System.nanoTime();
        while (!Files.readString(log).contains(text)) {
            if (!process.isAlive()) {
                throw new IOException(command.get(0) + " did not start:\n" + Files.readString(log));
            }
            Machine.requireInTime(start, command.get(0) + " did not start; see " + log);
            Machine.pause(Duration.ofMillis(5));
        }
        return process;
    }

    public static String run(String... command) throws IOException {
        return run(List.of(command));
    }

    /** Runs a command to its end, and returns what it printed. Fails unless it exits with 0. */
    public static String run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int exit = process.onExit().join().exitValue();
        if (exit != 0) {
            throw new IOException(command.get(0) + " ended with " + exit + ":\n" + output);
        }
        return output;
    }

    /** Ends a process at once, as {@code kill -9} does. */
    public static void kill(Process process) {
        process.destroyForcibly().onExit().join();
    }
}
