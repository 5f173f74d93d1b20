package io.pharos.broker.client.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.store.QueueName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A group member as a line of text: a heartbeat in JSON with one group, then {@code TAB topic TAB queue} for each of its queues. */
final class MemberLines {
    /** The limit for all lines. Heartbeat data may use a third of the heap, and is three times as large in JSON. */
    static final int MAX_BYTES = 8 << 20;

    private MemberLines() {}

    static HeartBeatBody heartbeatOf(Away member) {
        Membership membership = member.membership();
        return new HeartBeatBody(
                member.clientId(), new TreeSet<>(), new TreeMap<>(Map.of(membership.group(), membership)), 0, false);
    }

    static String encode(Away member) {
        StringBuilder line = new StringBuilder(new String(heartbeatOf(member).encode(), UTF_8));
        member.queues()
                .forEach(queue ->
                        line.append('\t').append(queue.topic()).append('\t').append(queue.queueId()));
        return line.toString();
    }

    /** Members beyond the size limit are left out. */
    static byte[] encodeAll(List<Away> members) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (Away member : members) {
            byte[] line = (encode(member) + "\n").getBytes(UTF_8);
            if (lines.size() + line.length > MAX_BYTES) {
                break;
            }
            lines.writeBytes(line);
        }
        return lines.toByteArray();
    }

    static List<Away> decodeAll(String lines) {
        return lines.lines().flatMap(line -> decode(line).stream()).toList();
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} or {@link NumberFormatException} if the line is malformed. */
    static List<Away> decode(String line) {
        String[] parts = line.split("\t", -1);
        Set<QueueName> queues = new HashSet<>();
        for (int at = 1; at + 1 < parts.length; at += 2) {
            queues.add(new QueueName(parts[at], Integer.parseInt(parts[at + 1])));
        }
        HeartBeatBody heartbeat = HeartBeatBody.decode(ByteBuffer.wrap(parts[0].getBytes(UTF_8)));
        return heartbeat.consumerGroups().values().stream()
                .map(membership -> new Away(heartbeat.clientId(), membership, queues))
                .toList();
    }
}
