package io.pharos.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.base.Clock;
import io.pharos.protocol.internal.retry.FailureCause;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.utils.DateUtils;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.HttpEntityWrapper;
import org.apache.hc.core5.io.CloseMode;
import org.jspecify.annotations.Nullable;

/** Posts to a target's URL, and bounds the size and the time of each response. Thread-safe. */
final class Endpoint implements AutoCloseable {
    static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

    /** The connection of a longer response is closed. */
    private static final int MAX_RESPONSE_BYTES = 64 << 10;

    private static final int MAX_CAUSE_CHARS = 200;

    /** A shorter part of a URL or of a header is taken for an ordinary word. */
    private static final int MIN_TOKEN_CHARS = 12;

    private final Target target;
    private final Clock clock;
    private final HttpHost host;
    private final CloseableHttpClient client;
    private final List<String> tokens;
    private final Set<Exchange> open = ConcurrentHashMap.newKeySet();

    Endpoint(Target target, Clock clock) {
        this.target = target;
        this.clock = clock;
        HttpPost sample = new HttpPost(target.url());
        host = new HttpHost(sample.getScheme(), sample.getAuthority());
        client = HttpClientFactory.create(target);
        URI url = target.url();
        tokens = Stream.concat(
                        Stream.of((url.getRawPath() + "?" + url.getRawQuery()).split("[/?&=]", -1)),
                        target.headers().values().stream().flatMap(value -> Stream.of(value.split(" ", -1))))
                .filter(part -> part.length() >= MIN_TOKEN_CHARS)
                .toList();
    }

    /** Blocks until the response has ended, or {@link #abortOverdue} has ended the request. */
    Outcome post(byte[] body, Consumer<BiConsumer<String, String>> headers) {
        Exchange exchange = new Exchange(body);
        open.add(exchange);
        try {
            headers.accept(exchange.request::addHeader);
            return exchange.run();
        } catch (RuntimeException unexpected) {
            // A probe without an outcome would pause its target for good.
            exchange.request.cancel();
            return new Outcome(Outcome.Kind.REJECTED, withoutTokens(unexpected.toString()), null);
        } finally {
            open.remove(exchange);
        }
    }

    /** A socket's timeout would end neither a blocked write nor a response that trickles. */
    void abortOverdue() {
        long startedBefore = clock.monotonicNanos() - target.limits().timeout().toNanos();
        for (Exchange exchange : open) {
            if (exchange.startNanos - startedBefore <= 0) {
                exchange.request.cancel();
            }
        }
    }

    int openRequests() {
        return open.size();
    }

    @Override
    public void close() {
        client.close(CloseMode.IMMEDIATE);
    }

    /** An error page may repeat the request, and everyone who may read a message can read its cause. */
    private String withoutTokens(String text) {
        String cleaned = text;
        for (String token : tokens) {
            cleaned = cleaned.replace(token, "***");
        }
        return FailureCause.of(cleaned.substring(0, Math.min(cleaned.length(), MAX_CAUSE_CHARS)))
                .strip();
    }

    private @Nullable Duration retryAfter(ClassicHttpResponse response) {
        Header header = response.getFirstHeader("Retry-After");
        String value = header == null ? "" : header.getValue();
        long millis;
        if (value.matches("[0-9]{1,15}")) {
            millis = Long.parseLong(value) * 1_000;
        } else {
            Instant time = DateUtils.parseStandardDate(value);
            millis = time == null ? 0 : time.toEpochMilli() - clock.wallMillis();
        }
        return millis <= 0 ? null : Duration.ofMillis(Math.min(millis, MAX_RETRY_AFTER.toMillis()));
    }

    /** One request and its response. */
    private final class Exchange extends HttpEntityWrapper {
        private final HttpPost request = new HttpPost(target.url());
        private final long startNanos = clock.monotonicNanos();
        private boolean isConnected;

        Exchange(byte[] body) {
            super(new ByteArrayEntity(body, null));
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            isConnected = true;
            super.writeTo(out);
        }

        Outcome run() {
            request.setEntity(this);
            ClassicHttpResponse response;
            try {
                response = client.executeOpen(host, request, null);
            } catch (IOException | RuntimeException failure) {
                String reason = request.isCancelled()
                        ? "timed out after " + target.limits().timeout().toMillis() + " ms"
                        : withoutTokens(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
                return isConnected
                        ? new Outcome(Outcome.Kind.UNAVAILABLE, "no response: " + reason, null)
                        : new Outcome(Outcome.Kind.UNREACHABLE, "no connection: " + reason, null);
            }
            byte[] start = readBody(response.getEntity());
            Outcome.Kind kind = Outcome.Kind.ofStatus(response.getCode());
            if (kind == Outcome.Kind.DELIVERED) {
                return Outcome.DELIVERED;
            }
            String text = response.getCode() / 100 == 3
                    ? "redirects are not followed; correct the URL"
                    : withoutTokens(new String(start, UTF_8));
            return new Outcome(
                    kind, "HTTP " + response.getCode() + (text.isEmpty() ? "" : ": " + text), retryAfter(response));
        }

        /** Releases the connection. The status counts even if the body is cut off. */
        private byte[] readBody(@Nullable HttpEntity entity) {
            byte[] start = new byte[0];
            if (entity == null) {
                return start;
            }
            try {
                // The end of the stream returns the connection to the pool. Closing the stream would read without a
                // limit.
                InputStream content = entity.getContent();
                long length = entity.getContentLength();
                int limit = length >= 0 && length < MAX_RESPONSE_BYTES ? (int) length + 1 : MAX_RESPONSE_BYTES;
                start = content.readNBytes(limit);
                if (start.length == limit) {
                    request.cancel();
                }
            } catch (IOException | RuntimeException broken) {
                request.cancel();
            }
            return start;
        }
    }
}
