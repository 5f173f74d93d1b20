package io.pharos.protocol.extension;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A broker that a name server has in its routes.
 *
 * @param cluster name
 * @param brokerName name
 * @param brokerId 0 for a master
 * @param address {@code host:port}
 */
public record SeenBroker(String cluster, String brokerName, long brokerId, String address)
        implements Comparable<SeenBroker> {
    private static final Comparator<SeenBroker> ORDER = Comparator.comparing(SeenBroker::cluster)
            .thenComparing(SeenBroker::brokerName)
            .thenComparingLong(SeenBroker::brokerId)
            .thenComparing(SeenBroker::address);

    /** Describes the broker for logs. */
    public String shown() {
        return Quoted.bounded(cluster + "/" + brokerName) + "/" + brokerId + "@" + Quoted.bounded(address);
    }

    @Override
    public int compareTo(SeenBroker other) {
        return ORDER.compare(this, other);
    }

    static List<SeenBroker> read(String what, JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw Json.refused(what, "brokers must be an array");
        }
        List<SeenBroker> brokers = new ArrayList<>();
        while (json.nextToken() == JsonToken.START_OBJECT) {
            brokers.add(readOne(what, json));
        }
        if (json.currentToken() != JsonToken.END_ARRAY) {
            throw Json.refused(what, "each of the brokers must be an object");
        }
        return brokers;
    }

    static SeenBroker readOne(String what, JsonParser json) throws IOException {
        SeenBroker broker = JsonMapper.STRICT.read(what, json, SeenBroker.class);
        String problem = broker.problem();
        if (problem != null) {
            throw Json.refused(what, problem);
        }
        return broker;
    }

    private @Nullable String problem() {
        String problem = Names.clusterNameProblem(cluster);
        problem = problem == null ? Names.brokerNameProblem(brokerName) : problem;
        return problem == null ? Names.addressProblem(address) : problem;
    }
}
