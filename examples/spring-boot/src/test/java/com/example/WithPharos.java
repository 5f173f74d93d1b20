package com.example;

import io.pharos.junit.PharosExtension;
import io.pharos.spring.test.EmbeddedPharos;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** All subclasses share one application context, and with it the servers. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "pharos.request-timeout=1m",
            "spring.test.observability.auto-configure=true",
            "management.endpoint.health.show-details=always",
            "spring.jackson.mapper.accept-case-insensitive-properties=true"
        })
@EmbeddedPharos
abstract class WithPharos {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Autowired
    PharosExtension servers;

    @Autowired
    Shipping shipping;
}
