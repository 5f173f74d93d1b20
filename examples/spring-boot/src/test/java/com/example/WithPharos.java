package com.example;

import io.pharos.junit.PharosExtension;
import java.util.Map;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Spring keeps one application context for all subclasses, so the servers must last as long. */
@SpringBootTest
abstract class WithPharos {
    @RegisterExtension
    static final PharosExtension PHAROS = new PharosExtension()
            .withTopic("orders", 4, Map.of("dedup.window", "10m"))
            .forWholeRun();

    @Autowired
    Orders orders;

    @DynamicPropertySource
    static void nameServer(DynamicPropertyRegistry properties) {
        properties.add("pharos.name-server", PHAROS::nameServer);
    }
}
