package io.pharos.protocol.internal.lite;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * LITE_SUBSCRIPTION_CTL (200071): changes the lite topics that clients receive.
 *
 * <p>Responses: 0; 16; 17; 26; 29; 604 without a change; 2018. Pharos adds the header {@link #EVICTED}. Source: Apache
 * RocketMQ's {@code LiteSubscriptionCtlRequestBody}.
 */
public record ChangeLiteSubscriptions(
        @Field("subscriptionSet") List<LiteSubscription> changes) implements DeclaredRequest {
    public static final RequestSpec<ChangeLiteSubscriptions> SPEC =
            new RequestSpec<>(200_071, "LITE_SUBSCRIPTION_CTL", ChangeLiteSubscriptions::decode);

    /** The names of a COMPLETE_ADD that another client holds exclusively, separated by commas. */
    public static final String EVICTED = "evictedLiteTopics";

    /** The most names of one request. */
    public static final int MAX_NAMES = 100_000;

    private static final int MAX_CHANGES = 1_000;
    private static final int ILLEGAL_OPERATION = 604;

    public ChangeLiteSubscriptions {
        changes = List.copyOf(changes);
    }

    private static ChangeLiteSubscriptions decode(Command command) {
        List<LiteSubscription> changes = new ArrayList<>();
        Json.Element change = json -> {
            if (changes.size() == MAX_CHANGES) {
                throw Json.refused(SPEC.name(), "it has more than " + MAX_CHANGES + " changes");
            }
            changes.add(LiteSubscription.read(
                    json,
                    MAX_NAMES
                            - changes.stream()
                                    .mapToInt(earlier -> earlier.names().size())
                                    .sum()));
        };
        if (command.body().hasRemaining()) {
            Json.read(SPEC.name(), command.body(), json -> {
                Json.object(SPEC.name(), json, (name, value) -> {
                    if (name.equals("subscriptionSet")) {
                        Json.list(SPEC.name(), value, change);
                    } else {
                        value.skipChildren();
                    }
                });
                return changes;
            });
        }
        if (changes.isEmpty()) {
            throw new RequestFailed(
                    ILLEGAL_OPERATION, "the request has no subscription; send a body with a subscriptionSet");
        }
        return new ChangeLiteSubscriptions(changes);
    }

    /** The names in a response's {@link #EVICTED}. */
    public static List<String> evicted(ExtFields response) {
        String names = response.get(EVICTED);
        return names == null || names.isEmpty() ? List.of() : List.of(names.split(",", -1));
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(JsonMapper.SORTED.encode(this));
    }
}
