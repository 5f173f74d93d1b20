package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LogEscapingTest {
    @Test
    void valuesCannotForgeFieldsOrLines() {
        assertThat(log("x] peer=[FORGED", null)).endsWith(" id=[x\\] peer=\\[FORGED] peer=[real]\n");
        assertThat(log("[x] peer=[FORGED]", null)).doesNotContain("peer=[FORGED");
        assertThat(log("x\\", null)).endsWith(" id=[x\\\\] peer=[real]\n");
        assertThat(log("a\nb\u001b\u2028", null)).endsWith(" id=[a?b??] peer=[real]\n");
    }

    @Test
    void harmlessBracketsStayReadable() {
        assertThat(log("topic[orders] {}", null)).endsWith(" id=[topic[orders] {}] peer=[real]\n");
    }

    @Test
    void exceptionMessagesCannotForgeLines() {
        String text = log("x", new IOException("a\n2026-01-01 INFO audit peer=[FORGED]"));

        assertThat(text).containsOnlyOnce("java.io.IOException: a").doesNotContain("peer=[FORGED", "\n2026");
    }

    private static String log(String value, @Nullable Throwable failure) {
        LoggerContext context = new LoggerContext();
        return LogSetup.layout(context)
                .doLayout(new LoggingEvent(
                        "", context.getLogger("audit"), Level.INFO, "joined id=[{}] peer=[{}]", failure, new Object[] {
                            value, "real"
                        }));
    }
}
