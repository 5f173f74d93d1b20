package io.pharos.broker.state.registration;

import io.pharos.protocol.frame.BodyCrc;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.registration.RegistrationParts;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.protocol.route.TopicConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes registrations as bodies that fit into a frame. A body is plain if it fits. Otherwise it is deflated if that
 * loses nothing (the deflated form lacks {@code topicSysFlag}), or else split into pieces. So is one with more topics
 * and attributes than a name server accepts at once. Stateless.
 *
 * <p>Deflating tens of MiB blocks the calling thread for seconds.
 */
final class RegistrationBodies {
    /** The maximum size that Pharos name servers inflate. The lines of the deflated form are shorter than the JSON. */
    private static final int MAX_INFLATED = 64 * 1024 * 1024;

    /** Exceeds any number of changes, so that a piece never has the version of a full registration. */
    private static final int PIECE_SHIFT = 40;

    private final RegistrarSettings.Size size;

    private final int maxParts;

    /** Name servers need at least the brokers' heap, so this one's limit of parts applies. */
    RegistrationBodies(RegistrarSettings.Size size) {
        this(size, RegistrationParts.MAX);
    }

    RegistrationBodies(RegistrarSettings.Size size, int maxParts) {
        this.maxParts = maxParts;
        this.size = size;
    }

    /**
     * Encodes a registration: one body, or the pieces in their order.
     *
     * @throws IllegalStateException when one topic alone is too large; the message names it
     */
    List<EncodedRegistration.Body> of(Registration registration) {
        if (hasTooManyParts(registration.topics().values())) {
            return pieces(registration);
        }
        byte[] plain = plain(registration);
        if (fits(plain)) {
            return List.of(body(plain, false));
        }
        if (plain.length <= MAX_INFLATED && losesNothingDeflated(registration)) {
            byte[] deflated = RegistrationCodec.encodeDeflated(registration, true);
            if (fits(deflated)) {
                return List.of(body(deflated, true));
            }
        }
        return pieces(registration);
    }

    /** Splits by the number of topics, as Apache RocketMQ does. */
    private List<EncodedRegistration.Body> pieces(Registration registration) {
        List<TopicConfig> topics = List.copyOf(registration.topics().values());
        List<EncodedRegistration.Body> pieces = new ArrayList<>();
        for (int from = 0; from < topics.size(); from += size.splitTopics()) {
            addPieces(registration, topics, from, Math.min(topics.size(), from + size.splitTopics()), pieces);
        }
        return List.copyOf(pieces);
    }

    /**
     * Adds a range of topics, halving it until it fits. All pieces but the last have their own versions. Otherwise a
     * name server that applies changes only with a new version would apply only the first piece.
     */
    private void addPieces(
            Registration full, List<TopicConfig> topics, int from, int to, List<EncodedRegistration.Body> pieces) {
        DataVersion version = to == topics.size() ? full.dataVersion() : ofPiece(full.dataVersion(), pieces.size());
        byte[] plain = plain(piece(version, topics.subList(from, to)));
        if (fits(plain) && !hasTooManyParts(topics.subList(from, to))) {
            pieces.add(body(plain, false));
        } else if (to - from == 1) {
            throw new IllegalStateException(
                    "topic[" + Quoted.bounded(topics.get(from).name())
                            + "] does not fit into a registration of " + size.bodyBytes()
                            + " bytes; give it fewer or shorter attributes");
        } else {
            int middle = from + (to - from) / 2;
            addPieces(full, topics, from, middle, pieces);
            addPieces(full, topics, middle, to, pieces);
        }
    }

    private static Registration piece(DataVersion version, List<TopicConfig> topics) {
        Map<String, TopicConfig> table = new LinkedHashMap<>();
        topics.forEach(topic -> table.put(topic.name(), topic));
        return new Registration(version, table, Map.of(), List.of());
    }

    private static DataVersion ofPiece(DataVersion full, int index) {
        return new DataVersion(full.stateVersion(), full.timestamp(), full.counter() + ((index + 1L) << PIECE_SHIFT));
    }

    private boolean hasTooManyParts(Collection<TopicConfig> topics) {
        return topics.stream()
                        .mapToLong(topic -> 1L + topic.attributes().size())
                        .sum()
                > maxParts;
    }

    private boolean fits(byte[] body) {
        return body.length <= size.bodyBytes();
    }

    private static boolean losesNothingDeflated(Registration registration) {
        return registration.topics().values().stream().allMatch(topic -> topic.sysFlag() == 0);
    }

    /** Contains no current time, so that equal registrations have equal bytes, which name servers recognize. */
    private static byte[] plain(Registration registration) {
        return RegistrationCodec.encodePlain(
                registration, registration.dataVersion().timestamp());
    }

    private static EncodedRegistration.Body body(byte[] bytes, boolean compressed) {
        ByteBuffer body = ByteBuffer.wrap(bytes);
        return new EncodedRegistration.Body(body, compressed, BodyCrc.of(body));
    }
}
