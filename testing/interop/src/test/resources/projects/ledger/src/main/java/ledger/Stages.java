package ledger;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.spring.DeclaredGroup;
import io.pharos.spring.PharosListener;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Passes each status through two groups with keys, and then to a group that has a canary. It needs PostgreSQL. */
@Component
@ConditionalOnProperty("stages")
class Stages {
    private final JdbcTemplate sql;

    Stages(JdbcTemplate sql) {
        this.sql = sql;
    }

    @Bean
    static DeclaredGroup firstGroup() {
        return DeclaredGroup.named("first").withAttribute("key.max.inflight", "1").withMaxRetries(4);
    }

    @Bean
    static DeclaredGroup secondGroup() {
        return DeclaredGroup.named("second").withAttribute("key.max.inflight", "1");
    }

    @Bean
    static DeclaredGroup canaryGroup() {
        return DeclaredGroup.named("canary").asLaneOf("stable", 50);
    }

    @Transactional
    @PharosListener(topics = "statuses", group = "first")
    @SendTo("checked")
    public String first(ReceivedMessage message) {
        return store("first", message);
    }

    @PharosListener(topics = "checked", group = "second")
    @SendTo("billed")
    public String second(ReceivedMessage message) {
        return store("second", message);
    }

    @PharosListener(topics = "billed", group = "stable")
    public void stable(ReceivedMessage message) {
        store("stable", message);
    }

    @PharosListener(topics = "billed", group = "canary")
    public void canary(ReceivedMessage message) {
        store("canary", message);
    }

    private String store(String stage, ReceivedMessage message) {
        sql.update(
                "INSERT INTO handled (stage, parcel, status) VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
                stage,
                message.orderingKey().orElse("none"),
                message.text());
        return message.text();
    }
}
