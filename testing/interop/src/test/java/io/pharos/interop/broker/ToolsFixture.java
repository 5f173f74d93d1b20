package io.pharos.interop.broker;

import com.alibaba.fastjson2.JSON;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Printed;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A broker with its own name server, clients and tools. Two instances differ only in the kind of broker. */
final class ToolsFixture {
    private static final String TOPIC = "Orders";
    private static final int COUNT = 70;
    private static final int SECONDS = 30;
    private static final int ENDLESS_SECONDS = 4;
    private static final String LISTED_TOPIC =
            "{'topicName':'%s','readQueueNums':2,'writeQueueNums':2,'perm':6,'topicFilterType':'SINGLE_TAG'}";
    private static final String LISTED_GROUP = "{'groupName':'%s','consumeEnable':true}";

    private final Lab lab;
    private final NameServer server;
    private final Broker broker;
    private final MqAdmin admin;
    private final Path directory;
    private final Printed printed;
    private String message = "";
    private String place = "";
    private String client = "";

    ToolsFixture(Lab lab, Broker.Kind kind) {
        this.lab = lab;
        server = lab.nameServer(NameServer.Kind.PHAROS);
        broker = lab.broker(BrokerSpec.master("broker-a", server.address()).as(kind));
        admin = lab.mqAdmin();
        directory = broker.child().directory();
        printed =
                new Printed(Map.of(server.address(), "NS", broker.address(), "BROKER", directory.toString(), "FOLDER"));
    }

    /** Creates a topic, sends and consumes. The clients keep running. */
    ToolsFixture play() {
        writeList("topics.json", LISTED_TOPIC, "ListedA", "ListedB");
        writeList("groups.json", LISTED_GROUP, "listedA", "listedB");
        broker.awaitRegistered(server);
        admin.topic(server.address(), TOPIC, 4);
        Receiver receiver = lab.receiver(Release.V5_5_0, server.address());
        receiver.start("reader", "concurrently", "readers", TOPIC);
        Sender sender = lab.sender(Release.V5_5_0, server.address(), "writers");
        sender.send("ordered", TOPIC, 0, COUNT);
        Checks.awaitConsumed(receiver, "reader", TOPIC, COUNT);
        broker.awaiting("committed offsets").until(() -> {
            // Offsets of retries are committed some seconds after the others.
            String progress = run("consumerProgress -g readers").out();
            return progress.contains("Consume Diff Total: 0") && progress.contains("%RETRY%readers");
        });
        String first = run("queryMsgByOffset -t Orders -b broker-a -i 0 -o 0").out();
        message = find("UNIQ_KEY=([0-9A-F]+)", first);
        place = find("OffsetID: +([0-9A-F]+)", first);
        client = find(
                "([0-9a-f.:]+@\\d+#\\d+)", run("consumerConnection -g readers").out());
        return this;
    }

    /** Runs a line of the table. */
    MqAdmin.Outcome run(String line) {
        int seconds = line.contains("@") ? ENDLESS_SECONDS : SECONDS;
        return admin.run(seconds, server.address(), words(line));
    }

    /** The broker's settings in the file that a release's tools write. */
    Map<String, Object> exportedConfig(Release release) {
        Path exported = directory.resolve("exported-" + release);
        try (MqAdmin tools = lab.mqAdmin(release)) {
            tools.mustSucceed(server.address(), "exportConfigs", "-c", "lab", "-f", exported.toString());
            return JSON.parseObject(Files.readString(exported.resolve("configs.json")))
                    .getJSONObject("brokerConfigs")
                    .getJSONObject("broker-a");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + exported, e);
        }
    }

    /** Returns the normalizer that makes the output of two instances comparable. */
    Printed printed() {
        return printed;
    }

    private String[] words(String line) {
        return Arrays.stream(line.replaceFirst("^[~!@]+", "").split(" ", -1))
                .map(word -> word.replace("{a}", broker.address())
                        .replace("{msg}", message)
                        .replace("{id}", place)
                        .replace("{client}", client)
                        .replace("{lists}", directory.toString())
                        .replace("{lab}", directory.resolve("export").toString()))
                .toArray(String[]::new);
    }

    private void writeList(String file, String entry, String... names) {
        String list = Arrays.stream(names)
                .map(name -> entry.formatted(name).replace('\'', '"'))
                .collect(Collectors.joining(",", "[", "]"));
        try {
            Files.writeString(directory.resolve(file), list);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + directory, e);
        }
    }

    private static String find(String pattern, String text) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        if (!found.find()) {
            throw new IllegalStateException("no " + pattern + " in: " + text);
        }
        return found.group(1);
    }
}
