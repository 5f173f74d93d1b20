package io.pharos.bench.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.process.Processes;
import io.pharos.bench.subject.KafkaSystem;
import io.pharos.bench.subject.MessagingSystem;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.client.PharosClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;

/**
 * A consumer in a JVM of its own, at the lowest priority. Like one on another machine, it shares no garbage collector
 * with the producer, and takes hardly any processor time that the producer or the broker wants.
 */
public final class SeparateConsumer {

    private SeparateConsumer() {}

    /** Each call of the process names a topic, and returns once it has read all of it. */
    static LoadProcess start(MessagingSystem system, int messagesPerTopic) throws IOException {
        List<String> command = Processes.java(
                List.of("-Xms256m", "-Xmx256m"),
                Processes.OWN_CLASS_PATH,
                SeparateConsumer.class.getName(),
                Boolean.toString(system instanceof KafkaSystem),
                system.address(),
                Integer.toString(messagesPerTopic));
        command.addAll(0, List.of("chrt", "--idle", "0"));
        return new LoadProcess(command);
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
                System.out.println(LoadProcess.DONE);
            }
        }
    }
}
