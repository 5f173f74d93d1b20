package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * PUT_KV_CONFIG (100): sets a value of the key-value configuration.
 *
 * <p>Responses: 0. Source: Apache RocketMQ's {@code PutKVConfigRequestHeader}.
 *
 * @param namespace groups the keys, not blank
 * @param key not blank
 * @param value may be empty
 */
public record PutKvConfig(
        String namespace,
        String key,
        @Field(mayBeBlank = true) String value) implements HeaderRequest {
    public static final RequestSpec<PutKvConfig> SPEC = HeaderMapper.spec(100, "PUT_KV_CONFIG", PutKvConfig.class);

    /** Pharos only: a new entry in this namespace stops route queries, until the entry is deleted or the name server restarts. */
    public static final String REMOVED_NAMESPACE = "PHAROS_REMOVED";
}
