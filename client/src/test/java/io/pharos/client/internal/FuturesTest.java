package io.pharos.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class FuturesTest {
    @Test
    void libraryThatDoesNotLoadIsNotBlamedOnTheBroker() {
        Throwable missing = new CompletionException(new NoClassDefFoundError("a/Codec"));
        Throwable denied = new IllegalStateException("no Zstandard", new IllegalCallerException());

        assertThat(Futures.typed(missing))
                .hasMessageContainingAll("a/Codec", "dependencies")
                .hasMessageNotContaining("broker");
        assertThat(Futures.typed(denied)).hasMessageContaining("no Zstandard").hasMessageNotContaining("broker");
        assertThat(Futures.typed(new IOException("refused"))).hasMessageContainingAll("refused", "broker is running");
    }
}
