package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * PROBE (31030): a name server checks that a broker is alive, over the connection on which the broker registered. An
 * extension.
 *
 * <p>Any response counts. Apache RocketMQ brokers (4.9.7, 5.5.0) have no request handler on this connection, so they
 * respond at once with code 3 and write a log line.
 */
public record Probe() implements Request {
    public static final RequestSpec<Probe> SPEC = HeaderMapper.spec(31_030, "PROBE", Probe.class);

    @Override
    public RequestSpec<Probe> spec() {
        return SPEC;
    }
}
