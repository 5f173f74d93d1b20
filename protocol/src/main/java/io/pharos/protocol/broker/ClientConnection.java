package io.pharos.protocol.broker;

import io.pharos.protocol.internal.mapping.Field;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to a broker, as administrators see it. Source: Apache RocketMQ's {@code Connection}.
 *
 * @param clientId the id that the client reported
 * @param address {@code ip:port}
 * @param language name of one of {@link io.pharos.protocol.frame.Language}
 * @param version the ordinal of the client's release in Apache RocketMQ's version list
 */
public record ClientConnection(
        @Nullable String clientId,
        @Field("clientAddr") @Nullable String address,
        @Nullable String language,
        int version) {}
