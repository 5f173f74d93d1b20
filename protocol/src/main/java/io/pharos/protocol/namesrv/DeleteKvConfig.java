package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * DELETE_KV_CONFIG (102): removes a value of the key-value configuration.
 *
 * <p>Responses: 0, also when there was none. Source: Apache RocketMQ's {@code DeleteKVConfigRequestHeader}.
 *
 * @param namespace groups the keys, not blank
 * @param key not blank
 */
public record DeleteKvConfig(String namespace, String key) implements HeaderRequest {
    public static final RequestSpec<DeleteKvConfig> SPEC =
            HeaderMapper.spec(102, "DELETE_KV_CONFIG", DeleteKvConfig.class);
}
