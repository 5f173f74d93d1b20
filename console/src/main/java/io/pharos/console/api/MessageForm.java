package io.pharos.console.api;

import io.pharos.admin.internal.message.TimerAdmin;
import io.pharos.base.internal.DurationText;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.message.Message;
import io.pharos.console.http.ApiException;
import io.pharos.console.http.Input;
import io.pharos.protocol.frame.Quoted;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Builds the message of the send dialog. Each error names its field. */
final class MessageForm {
    private final Input input;
    private Message message;

    private MessageForm(Input input, Message message) {
        this.input = input;
        this.message = message;
    }

    static Message read(Input input, String topic, TimerAdmin timers) {
        MessageForm form = new MessageForm(input, at("body", () -> Message.of(topic, input.required("body"))));
        form.apply("tag", Message::withTag);
        form.apply("orderingKey", Message::withOrderingKey);
        form.apply("properties", MessageForm::withProperties);
        form.apply("delay", (message, text) -> message.withDelay(delayOf(text, timers)));
        form.apply("timerName", Message::withTimerName);
        form.apply(
                "priority",
                (message, text) -> message.withPriority(input.integer("priority", 0, Integer.MAX_VALUE, 0)));
        form.apply("liteTopic", Message::withLiteTopic);
        String[] keys = input.list("keys").toArray(String[]::new);
        return keys.length == 0 ? form.message : at("keys", () -> form.message.withKeys(keys));
    }

    private void apply(String field, BiFunction<Message, String, Message> step) {
        String text = input.text(field);
        if (text != null) {
            message = at(field, () -> step.apply(message, text));
        }
    }

    /** A line for each, because a value may have commas and spaces. */
    private static Message withProperties(Message message, String lines) {
        Message result = message;
        for (String line : lines.lines().filter(each -> !each.isBlank()).toList()) {
            String[] pair = line.split("=", 2);
            if (pair.length != 2) {
                throw ApiException.invalid("properties", "'" + Quoted.bounded(line) + "' must be NAME=VALUE");
            }
            result = result.withProperty(pair[0].strip(), pair[1].strip());
        }
        return result;
    }

    private static Duration delayOf(String text, TimerAdmin timers) {
        Duration delay = DurationText.parse(text.strip());
        if (delay == null) {
            throw ApiException.invalid("delay", "the delay must be a duration such as " + DurationText.EXAMPLES);
        }
        if (!timers.allHaveTimers()) {
            throw ApiException.invalid(
                    "delay", "not all brokers have timers; use 'pharos produce --delay' with a delay level");
        }
        return delay;
    }

    private static Message at(String field, Supplier<Message> step) {
        try {
            return step.get();
        } catch (InvalidArgumentException invalid) {
            throw ApiException.invalid(field, String.valueOf(invalid.getMessage()));
        }
    }
}
