package io.pharos.bench.pop;

import com.google.common.hash.Hashing;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Adds the headers that the SDKs send with each call. Thread-safe. */
final class GrpcHeaders implements ClientInterceptor {
    private static final Metadata.Key<String> CLIENT_ID = key("x-mq-client-id");
    private static final Metadata.Key<String> LANGUAGE = key("x-mq-language");
    private static final Metadata.Key<String> VERSION = key("x-mq-client-version");
    private static final Metadata.Key<String> REQUEST_ID = key("x-mq-request-id");
    private static final Metadata.Key<String> DATE = key("x-mq-date-time");
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final DateTimeFormatter DATE_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private final String clientId;
    private final @Nullable User user;
    private volatile Stamp stamp = new Stamp(0, "", null);

    record User(String name, String secret) {}

    /** A signature covers only the date, so it is the same for one second. */
    private record Stamp(long second, String date, @Nullable String authorization) {}

    /** Without a user, the calls are unsigned. */
    GrpcHeaders(String clientId, @Nullable User user) {
        this.clientId = clientId;
        this.user = user;
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                addTo(headers);
                super.start(listener, headers);
            }
        };
    }

    private void addTo(Metadata headers) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Stamp now = currentStamp();
        headers.put(CLIENT_ID, clientId);
        headers.put(LANGUAGE, "JAVA");
        headers.put(VERSION, "5.2.2");
        headers.put(REQUEST_ID, new UUID(random.nextLong(), random.nextLong()).toString());
        headers.put(DATE, now.date);
        if (now.authorization != null) {
            headers.put(AUTHORIZATION, now.authorization);
        }
    }

    private Stamp currentStamp() {
        Instant now = Instant.now();
        Stamp known = stamp;
        if (known.second != now.getEpochSecond()) {
            String date = DATE_FORMAT.format(now);
            known = new Stamp(now.getEpochSecond(), date, user == null ? null : authorization(user, date));
            stamp = known;
        }
        return known;
    }

    private static String authorization(User user, String date) {
        byte[] signature = Hashing.hmacSha1(user.secret.getBytes(StandardCharsets.UTF_8))
                .hashString(date, StandardCharsets.UTF_8)
                .asBytes();
        return "MQv2-HMAC-SHA1 Credential=" + user.name + ", SignedHeaders=x-mq-date-time, Signature="
                + HexFormat.of().withUpperCase().formatHex(signature);
    }
}
