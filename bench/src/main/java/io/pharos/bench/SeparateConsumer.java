package io.pharos.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.client.PharosClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;

/**
 * A consumer in a JVM of its own, at the lowest priority. Like one on another machine, it shares no garbage collector
 * with the producer, and takes hardly any processor time that the producer or the broker wants.
 */
public final class SeparateConsumer implements AutoCloseable {
    private static final String DONE = "done";

    private final Process process;

    SeparateConsumer(MessagingSystem system, int messagesPerTopic) throws IOException {
        process = new ProcessBuilder(
                        "chrt",
                        "--idle",
                        "0",
                        ClientBenchmark.JAVA,
                        "-Xms256m",
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SeparateConsumer.class.getName(),
                        Boolean.toString(system instanceof KafkaSystem),
                        system.address(),
                        Integer.toString(messagesPerTopic))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Returns once it has read the whole topic. */
    void read(String topic) {
        try {
            process.outputWriter(UTF_8).append(topic).append('\n').flush();
            String answer = process.inputReader(UTF_8).readLine();
            if (!DONE.equals(answer)) {
                throw new IOException("the consumer of " + topic + " failed: " + answer);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Reads each topic that a line of the standard input names. */
    public static void main(String[] arguments) throws IOException {
        String address = arguments[1];
        BufferedReader topics = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (PharosClient client = Boolean.parseBoolean(arguments[0]) ? null : PharosClient.connect(address)) {
            for (String topic = topics.readLine(); topic != null; topic = topics.readLine()) {
                try (MessagingSystem.Receiver receiver = client == null
                        ? KafkaSystem.assigningReceiver(address, topic)
                        : PharosSystem.assigningReceiver(client, topic)) {
                    ClientWorkloads.receive(receiver, Integer.parseInt(arguments[2]), body -> {});
                }
                System.out.println(DONE);
            }
        }
    }
}
