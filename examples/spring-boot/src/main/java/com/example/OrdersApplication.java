package com.example;

import io.micrometer.core.instrument.MeterRegistry;
import io.pharos.client.PharosClient;
import io.pharos.client.metrics.MicrometerMetrics;
import io.pharos.remoting.TlsClientConfig;
import java.nio.file.Path;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Starts the application with one shared client. */
@SpringBootApplication
public class OrdersApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(OrdersApplication.class, arguments);
    }

    /** Spring closes the client, and with it the producer and the consumer, when the application stops. */
    @Bean
    PharosClient pharos(Environment settings, MeterRegistry meters) {
        var client = PharosClient.builder(settings.getRequiredProperty("pharos.name-server"))
                .metrics(new MicrometerMetrics(meters));
        String user = settings.getProperty("pharos.access-key");
        if (user != null) {
            client.credentials(user, settings.getRequiredProperty("pharos.secret-key"));
        }
        String authority = settings.getProperty("pharos.tls-ca");
        if (authority != null) {
            client.tls(TlsClientConfig.trusting(Path.of(authority)));
        }
        return client.connect();
    }
}
