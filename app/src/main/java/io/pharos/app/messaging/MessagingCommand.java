package io.pharos.app.messaging;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.app.cli.ClientCommand;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.producer.ProducerBuilder;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A command that sends to or receives from one topic. */
abstract class MessagingCommand extends ClientCommand {
    abstract String topic();

    abstract int run(PharosClient client) throws IOException, InterruptedException;

    @Override
    protected final int run() throws IOException, InterruptedException {
        try (PharosClient client = client("pharos-cli")) {
            return run(client);
        } catch (InvalidArgumentException invalid) {
            throw usage(String.valueOf(invalid.getMessage()));
        } catch (PharosException failure) {
            if (failure instanceof TopicNotFoundException) {
                if (members().brokers().isEmpty()
                        && members().failures(Scope.ALL).isEmpty()) {
                    return fail(
                            "no broker has registered with the name servers yet; start one, or try again in a moment");
                }
                // Fails with a suggestion of the nearest name.
                new TopicAdmin(admin()).requireExists(topic());
            }
            String cause = String.valueOf(failure.getMessage());
            return failure instanceof UnavailableException ? failUnavailable(cause) : fail(cause);
        }
    }

    /** Allows for a second attempt after a request has timed out. */
    final ProducerBuilder producer(PharosClient client) {
        return client.producer()
                .group("pharos-cli")
                .sendTimeout(connection().timeout().multipliedBy(2));
    }

    /** Without a group, a consumer that stores no offsets. */
    final ConsumerBuilder consumer(PharosClient client, @Nullable String group) {
        return group == null ? client.consumer("TOOLS_CONSUMER").unregistered() : client.consumer(group);
    }
}
