package org.springframework.samples.clinic;

import io.pharos.spring.PharosListener;
import java.util.concurrent.CompletableFuture;

/** An application's listener in a package like those of Spring's sample applications. */
public class Visits {
    public final CompletableFuture<String> first = new CompletableFuture<>();

    @PharosListener(topics = "${topic}", group = "${group}")
    void on(String text) {
        first.complete(text);
    }
}
