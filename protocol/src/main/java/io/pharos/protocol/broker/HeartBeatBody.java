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
 * The body of a client's heartbeat. Immutable. Source: Apache RocketMQ's {@code HeartbeatData}.
 *
 * @param clientId of the client's instance, not empty
 * @param producerGroups in which it produces
 * @param consumerGroups in which it consumes, by name
 * @param fingerprint 0 for version 1 heartbeats; otherwise a hash of the body, which is only compared for equality
 * @param withoutSubscriptions whether subscriptions are omitted because the broker knows them; only valid with a
 *     fingerprint
 */
public record HeartBeatBody(
        String clientId,
        SortedSet<String> producerGroups,
        SortedMap<String, Membership> consumerGroups,
        int fingerprint,
        boolean withoutSubscriptions) {
    /** The maximum number of producer groups, and of consumer groups, per client. */
    public static final int MOST_GROUPS = 2_000;

    private static final String WHAT = Membership.WHAT;
    private static final int MAX_SUBSCRIPTIONS = 20_000;

    public HeartBeatBody {
        producerGroups = Collections.unmodifiableSortedSet(new TreeSet<>(producerGroups));
        consumerGroups = Collections.unmodifiableSortedMap(new TreeMap<>(consumerGroups));
    }

    /** Whether the subscriptions are omitted because an earlier heartbeat carried them. */
    public boolean leavesSubscriptionsOut() {
        return fingerprint != 0 && withoutSubscriptions;
    }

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
     * Decodes a body.
     *
     * @throws RequestFailed if the body is not JSON, has no client id, has a string that is too long, or exceeds 2,000
     *     groups of one kind, 20,000 subscriptions or 100,000 tags
     */
    public static HeartBeatBody decode(ByteBuffer body) {
        return decode(body, fault -> {
            throw fault;
        });
    }

    /**
     * Decodes a body and skips its invalid groups and subscriptions.
     *
     * @param skipped receives the error of each invalid entry; it may throw the error to reject the whole body
     * @throws RequestFailed if the body is not JSON, has no client id, or exceeds a per-client limit
     */
    public static HeartBeatBody decode(ByteBuffer body, Consumer<RequestFailed> skipped) {
        return Json.read(WHAT, body, json -> {
            Parts parts = new Parts(skipped);
            Json.object(WHAT, json, parts::readField);
            return parts.build();
        });
    }

    private static final class Parts {
        private String clientId = "";
        private final SortedSet<String> producers = new TreeSet<>();
        private final SortedMap<String, Membership> consumers = new TreeMap<>();
        private int subscriptions;
        private int tags;
        private int fingerprint;
        private boolean withoutSubscriptions;
        private final Consumer<RequestFailed> skipped;

        Parts(Consumer<RequestFailed> skipped) {
            this.skipped = skipped;
        }

        void readField(String name, JsonParser value) throws IOException {
            switch (name) {
                case "clientID" -> {
                    String text = BoundedText.name(WHAT, "clientID", value);
                    clientId = text == null ? "" : text;
                }
                case "consumerDataSet" -> Json.list(WHAT, value, this::consumer);
                case "producerDataSet" -> Json.list(WHAT, value, this::producer);
                case "heartbeatFingerprint" -> fingerprint = Json.integer(WHAT, value);
                case "withoutSub" -> withoutSubscriptions = Json.flag(value);
                default -> value.skipChildren();
            }
        }

        private void consumer(JsonParser json) throws IOException {
            Membership membership = FaultyEntries.read(json, entry -> Membership.read(entry, skipped), skipped);
            if (membership == null) {
                return;
            }
            consumers.put(membership.group(), membership);
            checkGroupCount("consumer", consumers.size());
            tags += membership.tags();
            Membership.checkTagCount(tags);
            subscriptions += membership.subscriptions().size();
            if (subscriptions > MAX_SUBSCRIPTIONS) {
                throw Json.refused(
                        WHAT,
                        "a client may have " + MAX_SUBSCRIPTIONS + " subscriptions; spread them over several clients");
            }
        }

        private void producer(JsonParser json) throws IOException {
            String group = FaultyEntries.read(json, Parts::producerGroup, skipped);
            if (group != null) {
                producers.add(group);
                checkGroupCount("producer", producers.size());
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

        private static void checkGroupCount(String kind, int groups) {
            if (groups > MOST_GROUPS) {
                throw Json.refused(
                        WHAT,
                        "a client may name " + MOST_GROUPS + " " + kind + " groups; spread them over several clients");
            }
        }

        HeartBeatBody build() {
            if (clientId.isBlank()) {
                throw Json.refused(WHAT, "it must have a clientID");
            }
            return new HeartBeatBody(clientId, producers, consumers, fingerprint, withoutSubscriptions);
        }
    }
}
