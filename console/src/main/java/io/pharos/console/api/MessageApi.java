package io.pharos.console.api;

import static java.util.Objects.requireNonNullElse;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.json.ResultJson;
import io.pharos.admin.internal.message.MessageFilter;
import io.pharos.admin.internal.message.MessageFinder;
import io.pharos.admin.internal.message.MessagePreview;
import io.pharos.admin.internal.message.MessageScan;
import io.pharos.admin.internal.message.MessageTracer;
import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.admin.internal.message.TestSender;
import io.pharos.admin.internal.message.TimerAdmin;
import io.pharos.admin.internal.message.TopicTail;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.client.message.SendReceipt;
import io.pharos.console.http.ApiException;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds, follows and sends messages. */
final class MessageApi {
    static final int DEFAULT_LIMIT = 50;
    static final int MAX_LIMIT = 200;

    private final AdminClient reader;
    private final AdminClient writer;
    private final AdminConfig config;

    private final SearchQueue searches;

    MessageApi(AdminClient reader, AdminClient writer, AdminConfig config, SearchQueue searches) {
        this.searches = searches;
        this.reader = reader;
        this.writer = writer;
        this.config = config;
    }

    void register(ApiRoutes routes) {
        routes.read("/api/topics/{topic}/messages", input -> search(() -> find(input)));
        routes.read("/api/topics/{topic}/trace", input -> search(() -> trace(input)));
        routes.readByPost("/api/topics/{topic}/tail", input -> searches.run(() -> tail(input)));
        routes.readByPost("/api/topics/{topic}/scan", input -> search(() -> scan(input)));
        routes.change(HandlerType.POST, "/api/topics/{topic}/messages", this::send);
        new DeadLetterApi(reader, writer, searches).register(routes);
    }

    /** The response's {@code warnings} say what a search has not covered. */
    private Object search(Supplier<Map<String, Object>> search) {
        List<String> warnings = new ArrayList<>();
        return searches.run(() -> {
            Map<String, Object> fields = new LinkedHashMap<>(AdminClient.collectingWarnings(warnings, search::get));
            fields.put("warnings", warnings);
            return fields;
        });
    }

    private Map<String, Object> find(Input input) {
        input.allow("id", "key", "from", "to", "limit");
        MessageFinder finder = new MessageFinder(reader);
        String topic = input.path("topic");
        String id = input.text("id");
        String key = input.text("key");
        Instant from = input.time("from");
        Instant to = input.time("to");
        for (String field : List.of("id", "key")) {
            if (input.has(field) && requireNonNullElse(input.text(field), "").isBlank()) {
                throw ApiException.invalid(field, field + " must not be empty");
            }
        }
        if (id != null) {
            if (key != null || from != null || to != null) {
                throw ApiException.invalid("id", "give either id, or any of key, from and to");
            }
            return report(Input.at("topic", () -> finder.byId(topic, id.strip())), MessagePreview::whole);
        }
        MessageFinder.TimeRange range = Input.at("to", () -> MessageFinder.TimeRange.of(from, to));
        int limit = input.integer("limit", 1, MAX_LIMIT, DEFAULT_LIMIT);
        return report(
                Input.at(
                        "topic",
                        () -> key == null
                                ? finder.byTime(topic, range, limit)
                                : finder.byKey(topic, key.strip(), range, limit)),
                MessagePreview::of);
    }

    private Map<String, Object> scan(Input input) {
        input.allow("from", "to", "positions", "backward", "tag", "key", "property", "text", "limit");
        MessageFilter filter = Input.at(
                "property",
                () -> new MessageFilter(
                        input.text("tag"), input.text("key"), input.text("property"), input.text("text")));
        long toMillis = Input.at("to", () -> MessageFinder.TimeRange.of(input.time("from"), input.time("to")))
                .toMillis();
        MessageScan scan = new MessageScan(
                reader, input.path("topic"), new MessageFinder.TimeRange(0, toMillis), filter, input.flag("backward"));
        Partial<MessageScan.Page> found = Input.at(
                "topic",
                () -> scan.step(
                        input.time("from"),
                        input.offsets("positions"),
                        input.integer("limit", 1, MAX_LIMIT, DEFAULT_LIMIT)));
        Map<String, Object> fields = ResultJson.components(found.value());
        fields.put(
                "messages",
                found.value().messages().stream().map(MessageApi::json).toList());
        fields.put("failures", found.failures());
        return fields;
    }

    private Map<String, Object> trace(Input input) {
        input.allow("id", "key");
        if (input.has("id") == input.has("key")) {
            throw ApiException.invalid("id", "give either id or key");
        }
        boolean isId = input.has("id");
        String sought = input.required(isId ? "id" : "key").strip();
        return ApiRoutes.report(
                "traces",
                Input.at("topic", () -> new MessageTracer(reader, null).trace(input.path("topic"), sought, isId)));
    }

    private Object tail(Input input) {
        Map<String, List<Long>> positions = input.allow("positions").offsets("positions");
        Partial<TopicTail.Page> page =
                Input.at("topic", () -> new TopicTail(reader).read(input.path("topic"), positions));
        return Map.of(
                "messages",
                        page.value().messages().stream().map(MessageApi::json).toList(),
                "positions", page.value().positions(),
                "skipped", page.value().skipped(),
                "failures", page.failures());
    }

    private List<Outcome> send(Input input) {
        String topic = input.allow(
                        "body",
                        "tag",
                        "keys",
                        "orderingKey",
                        "properties",
                        "delay",
                        "timerName",
                        "priority",
                        "liteTopic")
                .path("topic");
        new TopicAdmin(reader).requireExists(topic);
        SendReceipt receipt = TestSender.send(config, MessageForm.read(input, topic, new TimerAdmin(reader)));
        return List.of(new Outcome(receipt.queue().brokerName(), true, receipt.messageId()));
    }

    static Map<String, Object> report(
            Partial<List<StoredMessage>> found, Function<StoredMessage, MessagePreview> preview) {
        return ApiRoutes.report(
                "messages",
                found.map(messages ->
                        messages.stream().map(preview).map(MessageApi::json).toList()));
    }

    static Map<String, Object> json(MessagePreview preview) {
        Map<String, Object> fields = ResultJson.components(preview.message());
        fields.put("bodyBytes", preview.bodyBytes());
        fields.put("truncated", preview.truncated());
        fields.put("waiting", preview.message().isWaiting());
        return fields;
    }
}
