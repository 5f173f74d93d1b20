package io.pharos.broker.send.producer;

import io.pharos.broker.core.message.SendStages;
import java.util.function.Consumer;

/** What a send passes on its way to the store. {@code onSend} gets its topic, also if it is then refused. */
public record SendPath(InflatedSends inflated, SendStages stages, Consumer<String> onSend) {}
