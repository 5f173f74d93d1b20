package io.pharos.protocol.internal.lite;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * LIST_LITE_TOPICS (31191): the totals of a parent's lite topics, and those with the most unconsumed messages. An
 * extension.
 *
 * <p>Responses: 0 with the JSON of a {@link Listing}; 17; 29.
 *
 * @param prefix of the names that are listed; it does not affect the totals
 * @param limit the most names that are listed
 */
public record ListLiteTopics(
        String topic,

        @Field(maxLength = LiteTopics.MAX_NAME_CHARS, orElse = "")
        String prefix,

        @Field(min = 0, max = MAX_LIMIT, orElse = "0") int limit)
        implements HeaderRequest {
    public static final RequestSpec<ListLiteTopics> SPEC =
            HeaderMapper.spec(31_191, "LIST_LITE_TOPICS", ListLiteTopics.class);
    public static final int MAX_LIMIT = 1_000;

    /**
     * A lite topic.
     *
     * @param maxOffset the offset after its last message
     * @param unconsumed by the slowest group that reads it; all its messages if none does
     */
    public record Name(
            String name,
            long maxOffset,
            long unconsumed,
            long subscribers,
            @Field("lastStoreTimestamp") long lastStoreMillis) {}

    /** A group of the parent. Its lag counts the names that it has read or subscribed to. */
    public record Group(String group, long lag, long unacknowledged, long clients, long subscriptions) {}

    /**
     * The lite topics of a parent on one broker.
     *
     * @param unread the messages of the names that no group has read or subscribed to
     * @param indexed the stored messages of the parent that were sent to a name, even if that has expired
     * @param left the groups that are no longer bound to the parent, and have unconsumed messages there
     */
    public record Listing(
            long total,
            long unread,
            long indexed,
            List<Group> groups,
            List<Name> names,
            @Field(omitEmpty = true) List<Group> left) {
        /** The bound groups, and those that have left. */
        public List<Group> allGroups() {
            return Stream.concat(groups.stream(), left.stream()).toList();
        }

        public byte[] encode() {
            return JsonMapper.STRICT.encode(this);
        }

        /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
        public static Listing decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("lite topics", body, Listing.class);
        }
    }
}
