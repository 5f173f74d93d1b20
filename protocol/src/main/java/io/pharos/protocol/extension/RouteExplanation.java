package io.pharos.protocol.extension;

import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Explains the response to a route query: the response to {@link ExplainRoute}. Its keywords are listed below,
 * and later versions may add others. Deeply immutable.
 *
 * <p>The body:
 *
 * <ul>
 *   <li>The JSON has the question's {@code topic}, {@code zone} and {@code clientAddress}, and {@code now},
 *       {@code result}, {@code code}, {@code summary}, {@code cause}, {@code revision}, {@code orderConf},
 *       {@code brokers}, {@code brokersLeftOut} and {@code left}. Members without a value are omitted. Result,
 *       permissions, addresses and revision come from one state of the topic; liveness, connections and fences are read
 *       slightly later. A {@code topic} has at most 4,096 characters, and a {@code zone} 255.
 *   <li>{@code result} is {@code found} (code 0), {@code not_found} (17), {@code not_ready} (1) or {@code not_allowed}
 *       (16). The {@code cause} of a missing topic is {@code impossible_name}, {@code left}, {@code no_broker},
 *       {@code other_spelling}, {@code just_started}, {@code created_by_use} (retry and dead-letter topics),
 *       {@code no_automatic_creation}, {@code broker_left} (too many topics to remember) or {@code not_created}.
 *   <li>A broker group's {@code writesStoppedBy} can have {@code broker_fence}, {@code topic_fence},
 *       {@code topic_on_broker_fence}, {@code suspect} and {@code no_master}. Its {@code registeredPermission} and
 *       {@code answeredPermission} have the bits 8 (priority), 4 (read), 2 (write) and 1 (inherit). A member's
 *       {@code state} is {@code live}, {@code suspect}, {@code restored} or {@code gone}. In {@code left}, {@code why}
 *       is {@code deleted} (at the name server), {@code unannounced} (by the broker), {@code unregistered},
 *       {@code connection_closed}, {@code silent}, {@code not_back} (after a name server restart),
 *       {@code other_cluster} or {@code other_name}.
 * </ul>
 *
 * @param question the request
 * @param nowMillis the name server's clock, in epoch milliseconds
 * @param outcome the result of the query, and its cause
 * @param revision of the route response in standard JSON
 * @param orderConf order configuration of the topic; null for none
 * @param brokers groups that have the topic, at most {@link #MAX_BROKERS}
 * @param brokersLeftOut number of groups that have the topic and are not among {@code brokers}
 * @param left groups that used to have the topic, as far as they are still known, latest first
 */
public record RouteExplanation(
        @Field(inline = true) ExplainRoute question,
        @Field("now") long nowMillis,
        @Field(inline = true) Outcome outcome,
        String revision,
        @Nullable String orderConf,
        List<Broker> brokers,
        int brokersLeftOut,
        List<Left> left) {
    /** The maximum number of explained broker groups. If there are more, those with problems come first. */
    public static final int MAX_BROKERS = 100;

    /** The maximum number of listed members per group. */
    public static final int MAX_MEMBERS = 16;

    private static final String WHAT = "route explanation";
    private static final JsonMapper JSON = DecisionList.mapper(WHAT, "fences");

    public RouteExplanation {
        brokers = List.copyOf(brokers);
        left = List.copyOf(left);
    }

    /**
     * The result of the query.
     *
     * @param result {@code found}, {@code not_found}, {@code not_ready} or {@code not_allowed}
     * @param code of the response to 105
     * @param cause a keyword for why the topic is not found; null if a broker has it
     * @param summary one human-readable sentence, without a final period
     */
    public record Outcome(String result, int code, @Nullable String cause, String summary) {}

    /**
     * A broker group that has the topic.
     *
     * @param cluster name
     * @param brokerName name
     * @param zone of the group; null for none
     * @param leftOut a sentence that says why the route omits the group; null if it is included
     * @param queues its queues of the topic
     * @param actingMaster address of the slave that is shown as its master; null for none
     * @param members by ascending id, at most {@link #MAX_MEMBERS}
     * @param membersLeftOut number of members that are not listed
     */
    public record Broker(
            String cluster,
            String brokerName,
            @Nullable String zone,
            @Nullable String leftOut,
            @Field(inline = true) Queues queues,
            @Nullable String actingMaster,
            List<Member> members,
            int membersLeftOut) {
        public Broker {
            members = List.copyOf(members);
        }
    }

    /**
     * The queues and permissions of the topic in one group.
     *
     * @param read number of queues
     * @param write number of queues
     * @param registered permission bits that the broker registered
     * @param answered permission bits in the route response
     * @param stoppedBy keywords for what removes the write permission; empty if nothing does
     * @param fences the decisions that cause this
     * @param writable whether producers with this route write to the group, which needs write permission, a master and
     *     queues
     */
    public record Queues(
            @Field("readQueues") int read,
            @Field("writeQueues") int write,
            @Field("registeredPermission") int registered,
            @Field("answeredPermission") int answered,
            @Field("writesStoppedBy") List<String> stoppedBy,
            List<FenceDecision> fences,
            boolean writable) {
        public Queues {
            stoppedBy = List.copyOf(stoppedBy);
            fences = List.copyOf(fences);
        }
    }

    /**
     * A broker of a group.
     *
     * @param id 0 for a master
     * @param address {@code host:port}
     * @param state {@code live}, {@code restored} (known only from the route snapshot of an earlier run), or
     *     {@code gone} (being removed from the routes)
     * @param silentMillis the time since its last registration or heartbeat; null if there was none since startup
     * @param goneInMillis the time until it is removed without a further registration or heartbeat; null if it is gone
     * @param connection the id of the connection on which it registered, as in the log; null for none
     * @param peer the remote address of that connection; null if it is not open
     */
    public record Member(
            @Field("brokerId") long id,
            String address,
            String state,
            @Nullable Long silentMillis,
            @Nullable Long goneInMillis,
            @Nullable Long connection,
            @Nullable String peer) {}

    /**
     * A broker group that used to have the topic.
     *
     * @param cluster name
     * @param brokerName name
     * @param why a keyword for why the topic was removed from it
     * @param agoMillis how long ago
     */
    public record Left(String cluster, String brokerName, String why, long agoMillis) {}

    public byte[] encode() {
        return JSON.encode(this);
    }

    /** Decodes a body. Missing fields are empty, 0 or false. */
    public static RouteExplanation decode(ByteBuffer body) {
        return JSON.decode(WHAT, body, RouteExplanation.class);
    }
}
