package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_KV_CONFIG (101): reads a value of the key-value configuration.
 *
 * <p>Responses: 0 with an {@link Answer}, or 22 when there is none. Source: Apache RocketMQ's
 * {@code GetKVConfigRequestHeader}.
 *
 * @param namespace groups the keys, not blank
 * @param key not blank
 */
public record GetKvConfig(String namespace, String key) implements HeaderRequest {
    public static final RequestSpec<GetKvConfig> SPEC = HeaderMapper.spec(101, "GET_KV_CONFIG", GetKvConfig.class);

    /**
     * Fields of the response.
     *
     * @param value may be empty
     */
    public record Answer(@Field(mayBeBlank = true) String value) implements HeaderFields {
        /** Decodes the response header. Throws if the value is missing. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("GET_KV_CONFIG response", ext, Answer.class);
        }
    }
}
