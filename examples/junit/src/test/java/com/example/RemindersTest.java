package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pharos.junit.PharosExtension;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RemindersTest {
    @RegisterExtension
    final PharosExtension pharos = new PharosExtension().withTopic(Reminders.TOPIC, 1, Map.of("dedup.window", "1h"));

    @Test
    void eachOrderIsRemindedOfOnceAfterADay() throws InterruptedException {
        BlockingQueue<String> mails = new LinkedBlockingQueue<>();
        try (Reminders reminders = new Reminders(pharos.client(), mails::add)) {
            reminders.schedule("order-1");
            reminders.schedule("order-1");
            pharos.advance(Duration.ofHours(12));
            reminders.schedule("order-2");

            pharos.advance(Duration.ofHours(12));
            assertEquals("order-1", mails.poll(1, TimeUnit.MINUTES));
            pharos.advance(Duration.ofHours(12));
            assertEquals("order-2", mails.poll(1, TimeUnit.MINUTES));
        }
    }
}
