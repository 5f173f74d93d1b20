package io.pharos.interop;

import static io.pharos.interop.peer.RawConnection.VERSION_5_5_0;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.interop.peer.RawConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Function;

/** Broker requests with an invalid field or body. */
final class HostileRequests {
    private static final int SEND = 10;
    private static final int PULL = 11;
    private static final int COMMIT = 15;
    private static final int HEARTBEAT = 34;
    private static final int SEND_BACK = 36;
    private static final int SEND_SHORT = 310;
    private static final int SEND_BATCH = 320;

    private static final List<String> VALUES = List.of(
            "",
            "x",
            "-1",
            "2147483647",
            "-2147483648",
            "9223372036854775807",
            "-9223372036854775808",
            "99999999999999999999",
            "../../etc/passwd",
            "\u0000\u0001\u0002\n",
            "\u0001\u0001\u0002\u0002",
            "%RETRY%",
            "||".repeat(20_000),
            "n".repeat(40_000));

    private static final List<String> HEARTBEATS = List.of(
            "{}",
            "{\"clientID\":null,\"consumerDataSet\":null}",
            "{\"clientID\":\"hostile\",\"consumerDataSet\":[null,{},{\"groupName\":7}]}",
            "{\"clientID\":\"hostile\",\"consumerDataSet\":[{\"groupName\":\"hostile\",\"subscriptionDataSet\":[{}]}]}",
            "{\"clientID\":\"hostile\",\"heartbeatFingerprint\":1e99,\"withoutSub\":\"perhaps\"}",
            "{\"clientID\":\"" + "h".repeat(100_000) + "\"}",
            "{\"consumerDataSet\":[".repeat(5_000));

    private static final Map<String, String> MESSAGE = Map.ofEntries(
            Map.entry("a", "hostile"),
            Map.entry("b", "Hostile"),
            Map.entry("c", "TBW102"),
            Map.entry("d", "4"),
            Map.entry("e", "0"),
            Map.entry("f", "0"),
            Map.entry("g", "1"),
            Map.entry("h", "0"),
            Map.entry("i", "TAGS\u0001t\u0002"),
            Map.entry("j", "0"),
            Map.entry("k", "false"),
            Map.entry("m", "false"));

    private static final Map<String, String> MESSAGE_IN_FULL = Map.ofEntries(
            Map.entry("producerGroup", "hostile"),
            Map.entry("topic", "Hostile"),
            Map.entry("defaultTopic", "TBW102"),
            Map.entry("defaultTopicQueueNums", "4"),
            Map.entry("queueId", "0"),
            Map.entry("sysFlag", "0"),
            Map.entry("bornTimestamp", "1"),
            Map.entry("flag", "0"),
            Map.entry("properties", "TAGS\u0001t\u0002"),
            Map.entry("reconsumeTimes", "0"));

    private static final Map<String, String> PULL_FIELDS = Map.of(
            "consumerGroup", "hostile",
            "topic", "Hostile",
            "queueId", "0",
            "queueOffset", "0",
            "maxMsgNums", "32",
            "sysFlag", "7",
            "commitOffset", "0",
            "suspendTimeoutMillis", "1000",
            "subscription", "*",
            "subVersion", "1");

    private static final Map<String, String> PROGRESS =
            Map.of("consumerGroup", "hostile", "topic", "Hostile", "queueId", "0", "commitOffset", "0");

    private static final Map<String, String> FAILURE =
            Map.of("offset", "0", "group", "hostile", "delayLevel", "0", "originMsgId", "x", "originTopic", "Hostile");

    static final List<Function<Random, byte[]>> KINDS = List.of(
            random -> garbled(SEND, MESSAGE_IN_FULL, noise(random), random),
            random -> garbled(SEND_SHORT, MESSAGE, noise(random), random),
            random -> garbled(SEND_BATCH, MESSAGE, noise(random), random),
            random -> request(SEND_BATCH, with(MESSAGE, "m", "true"), noise(random)),
            random -> request(SEND_BATCH, with(MESSAGE, "m", "true"), new byte[] {0x7f, -1, -1, -1, 0, 0, 0, 0}),
            random -> garbled(PULL, PULL_FIELDS, new byte[0], random),
            random -> garbled(COMMIT, PROGRESS, new byte[0], random),
            random -> garbled(SEND_BACK, FAILURE, noise(random), random),
            random -> request(HEARTBEAT, Map.of(), noise(random)),
            random -> request(HEARTBEAT, Map.of(), any(HEARTBEATS, random).getBytes(UTF_8)));

    private HostileRequests() {}

    /** A request with one field that is wrong or missing. */
    private static byte[] garbled(int code, Map<String, String> fields, byte[] body, Random random) {
        String name = any(new ArrayList<>(new TreeSet<>(fields.keySet())), random);
        Map<String, String> changed = with(fields, name, any(VALUES, random));
        if (random.nextInt(VALUES.size()) == 0) {
            changed.remove(name);
        }
        return request(code, changed, body);
    }

    private static Map<String, String> with(Map<String, String> fields, String name, String value) {
        Map<String, String> changed = new HashMap<>(fields);
        changed.put(name, value);
        return changed;
    }

    private static <T> T any(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    private static byte[] noise(Random random) {
        byte[] bytes = new byte[random.nextInt(2_000)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] request(int code, Map<String, String> fields, byte[] body) {
        return RawConnection.frame(code, VERSION_5_5_0, 99, fields, body);
    }
}
