package io.pharos.protocol.extension;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decisions as a JSON body: the response to {@link ListFences}, and the form that a name server persists. Deeply
 * immutable.
 *
 * @param nowMillis the clock of the name server that wrote it, in epoch milliseconds
 * @param decisions at most one per key
 */
public record DecisionList(@Field("now") long nowMillis, List<FenceDecision> decisions) {
    private static final String WHAT = "decision list";
    private static final JsonMapper JSON = mapper(WHAT, "decisions");

    public DecisionList {
        decisions = List.copyOf(decisions);
    }

    public byte[] encode() {
        return JSON.encode(this);
    }

    /** Decodes a body. One invalid decision rejects the whole body. */
    public static DecisionList decode(ByteBuffer body) {
        return JSON.decode(WHAT, body, DecisionList.class);
    }

    /** Returns the mapper of a body in which this member is a list of decisions. */
    static JsonMapper mapper(String what, String member) {
        return JsonMapper.LENIENT.with(member, json -> read(what, json), (all, json) -> write(json, all));
    }

    static void write(JsonGenerator json, List<FenceDecision> decisions) throws IOException {
        JsonMapper.LENIENT.write(decisions.stream().map(Entry::of).toList(), json);
    }

    static List<FenceDecision> read(String what, JsonParser json) throws IOException {
        List<FenceDecision> decisions = new ArrayList<>();
        Set<FenceKey> keys = new HashSet<>();
        JsonMapper entries = JsonMapper.LENIENT.reading("fenced", value -> Entry.readFenced(what, value));
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw Json.refused(what, "decisions must be an array");
        }
        while (json.nextToken() == JsonToken.START_OBJECT) {
            FenceDecision decision = entries.read(what, json, Entry.class).decision(what);
            if (!keys.add(decision.key())) {
                throw Json.refused(what, "two decisions about " + decision.key().shown());
            }
            decisions.add(decision);
        }
        if (json.currentToken() != JsonToken.END_ARRAY) {
            throw Json.refused(what, "each of the decisions must be an object");
        }
        return decisions;
    }

    /** The JSON object of one decision. */
    private record Entry(
            @Field(omitEmpty = true) String topic,
            @Field(omitEmpty = true) String cluster,
            @Field(omitEmpty = true) String brokerName,
            String stamp,
            @Nullable Boolean fenced,
            @Nullable Long since,
            @Nullable String address,
            @Field(omitEmpty = true) @Nullable String credential,
            @Field(omitEmpty = true) String reason,
            @Nullable Long expiresAt) {
        static Entry of(FenceDecision decision) {
            return new Entry(
                    decision.key().topic(),
                    decision.key().cluster(),
                    decision.key().brokerName(),
                    decision.stamp().text(),
                    decision.fenced(),
                    decision.atMillis(),
                    decision.by().address(),
                    decision.by().credential(),
                    decision.reason(),
                    decision.expiresAtMillis());
        }

        FenceDecision decision(String what) {
            FenceKey key = new FenceKey(topic, cluster, brokerName);
            Stamp at = Stamp.parse(stamp);
            if (at == null) {
                throw Json.refused(what, "[" + Quoted.bounded(stamp) + "] is no stamp");
            }
            if (fenced == null || since == null || address == null) {
                throw Json.refused(what, "a decision lacks fenced, since or address");
            }
            FenceDecision decision = new FenceDecision(
                    key,
                    at,
                    fenced,
                    since,
                    new FenceDecision.By(address, credential),
                    reason,
                    fenced ? expiresAt : null);
            String problem = decision.problem();
            if (problem != null) {
                throw Json.refused(what, problem);
            }
            return decision;
        }

        private static boolean readFenced(String what, JsonParser value) {
            JsonToken token = value.currentToken();
            if (token != JsonToken.VALUE_TRUE && token != JsonToken.VALUE_FALSE) {
                throw Json.refused(what, "fenced must be true or false");
            }
            return token == JsonToken.VALUE_TRUE;
        }
    }
}
