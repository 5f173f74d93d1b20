package io.pharos.nameserver.route;

import static java.util.Objects.requireNonNullElse;

import io.pharos.protocol.extension.ExtensionCodes;
import io.pharos.protocol.extension.RouteRevision;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.roster.AbsentGroup;
import io.pharos.protocol.namesrv.GetRouteInfo;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Builds and caches route responses. A response is encoded at the first query after a change, and all clients then get
 * the same bytes. It is valid as long as the {@link Topic} instance that it was built from is current. The cache is
 * bounded in bytes. Thread-safe.
 *
 * <p>A zone name over 255 characters is rejected, because responses are cached by zone. The error for an unknown topic
 * echoes 120 characters of its name, with control characters as {@code ?}.
 */
final class RouteResponses {
    private static final int ENTRY_BYTES = 200;

    private final String run;
    private final RouteEncoder encoder;
    private final MissingTopicDiagnoser diagnoser;
    private final QueueReservations reservations;
    private final ResponseCache<String, CachedResponse> strict;
    private final ResponseCache<String, CachedResponse> lenient;
    private final ResponseCache<Variant, CachedResponse> variants;

    /**
     * Creates an empty cache.
     *
     * @param run the id of this run of the name server, used in revisions
     * @param diagnoser explains why a topic has no route
     */
    RouteResponses(
            String run,
            RouteEncoder encoder,
            MissingTopicDiagnoser diagnoser,
            QueueReservations reservations,
            long maxBytes) {
        this.reservations = reservations;
        this.run = run;
        this.encoder = encoder;
        this.diagnoser = diagnoser;
        this.strict = cache(maxBytes * 2 / 5);
        this.lenient = cache(maxBytes * 2 / 5);
        this.variants = cache(maxBytes / 5);
    }

    /**
     * Returns the response to a query.
     *
     * @param topic the current value of the queried topic
     * @param knownRevision the revision that the client has; null if it sent none
     */
    Reply respond(Topic topic, RouteQuery query, @Nullable String knownRevision) {
        if (topic.isEmpty()) {
            return notFound(topic, query, knownRevision);
        }
        boolean isWhole = query.followsSlots() && topic.order() != null;
        if (query.zone() != null || isWhole) {
            String zone = requireNonNullElse(query.zone(), "").toLowerCase(Locale.ROOT);
            Variant key = new Variant(topic.name(), zone, query.strict(), isWhole);
            return respond(variants, key, query, topic, knownRevision);
        }
        return respond(query.strict() ? strict : lenient, topic.name(), query, topic, knownRevision);
    }

    /** The size of the cache in bytes, including overhead. */
    long keptBytes() {
        return strict.bytes() + lenient.bytes() + variants.bytes();
    }

    /** Returns Apache RocketMQ's response plus the likely cause. The name is arbitrary input, so it is truncated. */
    private Reply notFound(Topic topic, RouteQuery query, @Nullable String knownRevision) {
        String revision = revision(topic, query);
        ExtFields ext = new GetRouteInfo.Answer(revision).toExt();
        return revision.equals(knownRevision)
                ? unchanged(ext)
                : new Reply(
                        ResponseCode.TOPIC_NOT_EXIST,
                        "No topic route info in name server for the topic: " + Quoted.bounded(topic.name())
                                + "\nLikeliest cause: "
                                + diagnoser.of(topic.name()).sentence()
                                + ".\nSee https://rocketmq.apache.org/docs/bestPractice/06FAQ for further details.",
                        reservations.isOnAbsentGroup(topic.name())
                                ? Networks.plus(ext, AbsentGroup.OUTAGE_FIELD, "true")
                                : ext,
                        Command.NO_BODY);
    }

    private <K> Reply respond(
            ResponseCache<K, CachedResponse> cache,
            K key,
            RouteQuery query,
            Topic topic,
            @Nullable String knownRevision) {
        CachedResponse known = cache.get(key);
        if (known == null || known.topic() != topic) {
            String revision = revision(topic, query);
            ExtFields ext = new GetRouteInfo.Answer(revision).toExt();
            if (revision.equals(knownRevision)) {
                return unchanged(ext);
            }
            RouteDecision decision = RouteDecision.of(topic, query.zone());
            byte[] body = encoder.encode(decision.route(reservations, query.followsSlots()), query.strict());
            known = new CachedResponse(topic, revision, Reply.ok(ext, body), body.length);
            cache.offer(key, known);
        }
        return known.revision().equals(knownRevision) ? unchanged(known.reply().ext()) : known.reply();
    }

    private static Reply unchanged(ExtFields ext) {
        return new Reply(ExtensionCodes.ROUTE_UNCHANGED, null, ext, Command.NO_BODY);
    }

    /** Returns the revision of a response. That of "not found" does not depend on the zone and JSON dialect. */
    String revision(Topic topic, RouteQuery query) {
        return new RouteRevision(run, topic.revision(), topic.isEmpty() ? "" : variant(query)).text();
    }

    /** Returns the suffix that distinguishes the responses to different queries for one topic. */
    private static String variant(RouteQuery query) {
        String dialect = query.strict() ? "" : "u";
        return query.zone() == null
                ? dialect
                : dialect + "z"
                        + Integer.toHexString(
                                query.zone().toLowerCase(Locale.ROOT).hashCode());
    }

    private static <K> ResponseCache<K, CachedResponse> cache(long maxBytes) {
        return new ResponseCache<>(maxBytes, response -> response.bytes() + ENTRY_BYTES);
    }

    private record Variant(String topic, String zone, boolean strict, boolean isWhole) {}

    private record CachedResponse(Topic topic, String revision, Reply reply, int bytes) {}
}
