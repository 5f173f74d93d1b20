package io.pharos.push;

import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

final class Targets {
    static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    static final String NEXT_SECRET = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    static final String TOKEN = "token-of-the-endpoint";

    private Targets() {}

    static Target of(String url, Certificate... authorities) {
        return new Target(
                new Target.Source("billing", List.of("Orders"), "*", false),
                Target.parseUrl(url),
                Stream.of(SECRET, NEXT_SECRET).map(SigningSecret::parse).toList(),
                Map.of("Authorization", "Bearer " + TOKEN),
                Target.DEFAULT_CONTENT_TYPE,
                List.of(authorities),
                new Target.Limits(1, 0, Duration.ofMinutes(5)));
    }
}
