package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * What a client says of itself in a heartbeat. Immutable. Source: the original's {@code HeartbeatData}.
 *
 * @param clientId of the client's instance, not empty
 * @param producerGroups in which it produces
 * @param consumerGroups in which it consumes, by name
 * @param fingerprint 0 for the first version of heartbeats; else a hash of the body, which only equality is asked of
 * @param withoutSubscriptions whether subscriptions were left out because they are known; only with a fingerprint
 */
public record HeartBeatBody(
        String clientId,
        SortedSet<String> producerGroups,
        SortedMap<String, Membership> consumerGroups,
        int fingerprint,
        boolean withoutSubscriptions) {
    /** Groups of either kind that a client may name. */
    public static final int MOST_GROUPS = 2_000;

    private static final String WHAT = Membership.WHAT;
    private static final int MOST_SUBSCRIPTIONS = 20_000;

    /** Copies the collections. */
    public HeartBeatBody {
        producerGroups = Collections.unmodifiableSortedSet(new TreeSet<>(producerGroups));
        consumerGroups = Collections.unmodifiableSortedMap(new TreeMap<>(consumerGroups));
    }

    /** Whether the client's subscriptions are not in it, but known from an earlier one. */
    public boolean leavesSubscriptionsOut() {
        return fingerprint != 0 && withoutSubscriptions;
    }

    /** Writes the body. */
    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeStringField("clientID", clientId);
            json.writeArrayFieldStart("consumerDataSet");
            for (Membership membership : consumerGroups.values()) {
                membership.write(json);
            }
            json.writeEndArray();
            json.writeNumberField("heartbeatFingerprint", fingerprint);
            json.writeArrayFieldStart("producerDataSet");
            for (String group : producerGroups) {
                json.writeStartObject();
                json.writeStringField("groupName", group);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeBooleanField("withoutSub", withoutSubscriptions);
            json.writeEndObject();
        });
    }

    /**
     * Reads a body.
     *
     * @throws RequestFailed naming what is wrong: no client id, more than 2,000 groups of a kind, 20,000 subscriptions or
     *     100,000 tags in them, texts that are too long, or no JSON
     */
    public static HeartBeatBody decode(ByteBuffer body) {
        return decode(body, fault -> {
            throw fault;
        });
    }

    /**
     * Reads a body without its faulty groups and subscriptions.
     *
     * @param skipped receives the fault of each such entry; it may throw it to refuse the whole body
     * @throws RequestFailed when the body is no JSON, has no client id, or exceeds a limit of the whole client
     */
    public static HeartBeatBody decode(ByteBuffer body, Consumer<RequestFailed> skipped) {
        return Json.read(WHAT, body, json -> {
            Parts parts = new Parts(skipped);
            Json.object(WHAT, json, parts::take);
            return parts.whole();
        });
    }

    private static final class Parts {
        private String clientId = "";
        private final SortedSet<String> producers = new TreeSet<>();
        private final SortedMap<String, Membership> consumers = new TreeMap<>();
        private int subscriptions;
        private int tags;
        private int fingerprint;
        private boolean without;
        private final Consumer<RequestFailed> skipped;

        Parts(Consumer<RequestFailed> skipped) {
            this.skipped = skipped;
        }

        void take(String name, JsonParser value) throws IOException {
            switch (name) {
                case "clientID" -> {
                    String text = BoundedText.name(WHAT, "clientID", value);
                    clientId = text == null ? "" : text;
                }
                case "consumerDataSet" -> Json.list(WHAT, value, this::consumer);
                case "producerDataSet" -> Json.list(WHAT, value, this::producer);
                case "heartbeatFingerprint" -> fingerprint = Json.integer(WHAT, value);
                case "withoutSub" -> without = Json.flag(value);
                default -> value.skipChildren();
            }
        }

        private void consumer(JsonParser json) throws IOException {
            Membership membership = FaultyEntries.read(json, entry -> Membership.read(entry, skipped), skipped);
            if (membership == null) {
                return;
            }
            consumers.put(membership.group(), membership);
            bound("consumer", consumers.size());
            tags += membership.tags();
            Membership.boundTags(tags);
            subscriptions += membership.subscriptions().size();
            if (subscriptions > MOST_SUBSCRIPTIONS) {
                throw Json.refused(
                        WHAT,
                        "a client may have " + MOST_SUBSCRIPTIONS + " subscriptions; spread them over several clients");
            }
        }

        private void producer(JsonParser json) throws IOException {
            String group = FaultyEntries.read(json, Parts::producerGroup, skipped);
            if (group != null) {
                producers.add(group);
                bound("producer", producers.size());
            }
        }

        private static String producerGroup(JsonParser json) throws IOException {
            String[] group = new String[1];
            Json.object(WHAT, json, (name, value) -> {
                if (name.equals("groupName")) {
                    group[0] = BoundedText.name(WHAT, "groupName", value);
                } else {
                    value.skipChildren();
                }
            });
            if (group[0] == null || group[0].isBlank()) {
                throw Json.refused(WHAT, "a producer group must have a groupName");
            }
            return group[0];
        }

        private static void bound(String kind, int groups) {
            if (groups > MOST_GROUPS) {
                throw Json.refused(
                        WHAT,
                        "a client may name " + MOST_GROUPS + " " + kind + " groups; spread them over several clients");
            }
        }

        HeartBeatBody whole() {
            if (clientId.isBlank()) {
                throw Json.refused(WHAT, "it must have a clientID");
            }
            return new HeartBeatBody(clientId, producers, consumers, fingerprint, without);
        }
    }
}
