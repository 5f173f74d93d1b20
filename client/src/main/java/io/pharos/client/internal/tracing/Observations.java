package io.pharos.client.internal.tracing;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.pharos.client.internal.Namespace;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.SendMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports sends and listener calls to Micrometer's Observation API. An exception of its handlers is only logged. */
public final class Observations implements Observer {
    private static final Logger LOG = LoggerFactory.getLogger(Observations.class);
    private static final String MESSAGE_ID = "messaging.message.id";

    private final ObservationRegistry registry;
    private final Namespace namespace;
    private final AtomicBoolean logged = new AtomicBoolean();

    public Observations(ObservationRegistry registry, Namespace namespace) {
        this.registry = registry;
        this.namespace = namespace;
    }

    private Observation create(String operation, String topic, Observation.Context context) {
        return Observation.createNotStarted("pharos." + operation, () -> context, registry)
                .contextualName(operation + " " + topic)
                .lowCardinalityKeyValue("messaging.system", "rocketmq")
                .lowCardinalityKeyValue("messaging.operation.type", operation)
                .lowCardinalityKeyValue("messaging.destination.name", topic);
    }

    @Override
    public @Nullable Send sending(String group, Message message, boolean half) {
        Map<String, String> fields = new LinkedHashMap<>();
        SenderContext<Map<String, String>> context =
                new SenderContext<>((carrier, name, value) -> fields.put(name, value), Kind.PRODUCER);
        context.setCarrier(fields);
        Observation observation;
        try {
            observation = create("send", message.topic(), context).start();
        } catch (RuntimeException failure) {
            handlerFailed(failure);
            return null;
        }
        Message carrier = TraceProperties.addTo(message, fields);
        return new Send() {
            @Override
            public Message message() {
                return carrier;
            }

            @Override
            public void succeeded(SendReceipt receipt, SendMessage.Answer response, String brokerAddress) {
                stop(observation.highCardinalityKeyValue(MESSAGE_ID, receipt.messageId()), null);
            }

            @Override
            public void failed(Throwable failure) {
                stop(observation, failure);
            }
        };
    }

    @Override
    public Processing processing(String group, ReceivedMessage message) {
        ReceiverContext<ReceivedMessage> context = new ReceiverContext<>(TraceProperties::read, Kind.CONSUMER);
        context.setCarrier(message);
        try {
            Observation observation = create("process", message.topic(), context)
                    // Its parent is the sender's span, whatever is current on this thread.
                    .parentObservation(null)
                    .lowCardinalityKeyValue("messaging.consumer.group.name", namespace.unwrap(group))
                    .highCardinalityKeyValue(MESSAGE_ID, message.messageId())
                    .start();

            return new Processing() {
                @Override
                public void ended(@Nullable Throwable failure) {
                    stop(observation, failure);
                }

                @Override
                public Scope enter() {
                    return open(observation);
                }
            };
        } catch (RuntimeException failure) {
            handlerFailed(failure);
            return _ -> {};
        }
    }

    private Scope open(Observation observation) {
        try {
            Observation.Scope scope = observation.openScope();
            return () -> {
                try {
                    scope.close();
                } catch (RuntimeException failure) {
                    handlerFailed(failure);
                }
            };
        } catch (RuntimeException failure) {
            handlerFailed(failure);
            return Scope.NONE;
        }
    }

    private void stop(Observation observation, @Nullable Throwable failure) {
        try {

            if (failure != null) {
                observation.error(failure);
            }
            observation.stop();
        } catch (RuntimeException thrown) {
            handlerFailed(thrown);
        }
    }

    private void handlerFailed(RuntimeException failure) {
        if (!logged.getAndSet(true)) {
            LOG.error("observation handler failed, further failures are not logged", failure);
        }
    }
}
