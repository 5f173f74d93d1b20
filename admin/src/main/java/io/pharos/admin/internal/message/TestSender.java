package io.pharos.admin.internal.message;

import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.PharosException;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;

/** Sends one message through a real producer, so that it takes the route of an application's message. */
public final class TestSender {
    private TestSender() {}

    public static SendReceipt send(AdminConfig config, Message message) {
        ClientBuilder builder = PharosClient.builder(String.join(";", config.nameServers()))
                .name("pharos-admin")
                .requestTimeout(config.timeout());
        if (config.tls() != null) {
            builder.tls(config.tls());
        }
        if (config.credential() != null) {
            builder.credentials(config.credential());
        }
        try (PharosClient client = builder.connect();
                Producer producer = client.producer()
                        .group("pharos-admin")
                        .autoCreateTopics(false)
                        .sendTimeout(config.timeout().multipliedBy(2))
                        .start()) {
            return producer.send(message);
        } catch (InvalidArgumentException invalid) {
            throw AdminException.invalid(String.valueOf(invalid.getMessage()));
        } catch (PharosException failure) {
            throw AdminException.rejected(String.valueOf(failure.getMessage()));
        }
    }
}
