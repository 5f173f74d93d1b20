package io.pharos.console.api;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.message.DeadLetterDrop;
import io.pharos.admin.internal.message.DeadLetterResend;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.message.LetterFilter;
import io.pharos.admin.internal.message.MessagePreview;
import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.http.ApiException;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Lists, exports, resends and drops a group's dead letters. A GET previews what a POST does. */
record DeadLetterApi(AdminClient reader, AdminClient writer, SearchQueue searches) {
    private static final String PATH = "/api/groups/{group}/dead-letters";
    private static final List<String> CONDITIONS = List.of("from", "to", "topic", "tag", "key", "cause");
    private static final int MAX_EXPORT_CHARS = 16 << 20;

    /** A request cannot be cancelled, and a proxy may not wait for longer. */
    private static final long MAX_RESEND_SECONDS = 50;

    void register(ApiRoutes routes) {
        routes.read(PATH, input -> searches.run(() -> list(input)));
        routes.read(PATH + "/export", input -> searches.run(() -> export(input)));
        routes.read(
                PATH + "/resend",
                input -> RepairApi.preview(resender(input).plan(filter(input), DeadLetterResend.UNLIMITED)));
        routes.change(HandlerType.POST, PATH + "/resend", this::resend);
        routes.read(PATH + "/drop", input -> RepairApi.withMessage(reader, drop(input, filter(input, "ids"))));
        routes.change(
                HandlerType.POST,
                PATH + "/drop",
                input -> previewed(input, drop(input, filter(input, "ids", "count")))
                        .apply());
    }

    private static LetterFilter filter(Input input, String... otherFields) {
        input.allow(Stream.concat(Stream.of(otherFields), CONDITIONS.stream()).toArray(String[]::new));
        // An empty condition must not mean "all".
        CONDITIONS.stream().filter(input::has).forEach(input::required);
        return new LetterFilter(
                input.time("from"),
                input.time("to"),
                input.text("topic"),
                input.text("tag"),
                input.text("key"),
                input.text("cause"));
    }

    private Object list(Input input) {
        LetterFilter filter = filter(input, "limit");
        int limit = input.integer("limit", 1, MessageApi.MAX_LIMIT, MessageApi.DEFAULT_LIMIT);
        return MessageApi.report(new DeadLetters(reader).list(input.path("group"), filter, limit), MessagePreview::of);
    }

    private Object export(Input input) {
        List<StoredMessage> letters = new ArrayList<>();
        AtomicLong chars = new AtomicLong();
        List<Outcome> failures = new DeadLetters(reader).export(input.path("group"), filter(input), letter -> {
            if (chars.addAndGet(letter.toString().length()) > MAX_EXPORT_CHARS) {
                throw AdminException.rejected("the letters exceed " + (MAX_EXPORT_CHARS >> 20)
                        + " MiB; select fewer, or run 'pharos dlq export'");
            }
            letters.add(letter);
        });
        return ApiRoutes.report("messages", new Partial<>(letters, failures));
    }

    private DeadLetterResend resender(Input input) {
        return new DeadLetterResend(writer, input.path("group"), false);
    }

    private List<Outcome> resend(Input input) {
        LetterFilter filter = filter(input, "id", "rate");
        if (input.has("id")) {
            return List.of(resender(input).one(input.allow("id").required("id")));
        }
        int rate = input.integer("rate", 1, DeadLetterResend.UNLIMITED, DeadLetterResend.UNLIMITED);
        Repair plan = resender(input).plan(filter, rate);
        if (rate != DeadLetterResend.UNLIMITED && plan.messages() > rate * MAX_RESEND_SECONDS) {
            throw ApiException.invalid(
                    "rate",
                    "this takes more than " + MAX_RESEND_SECONDS
                            + " s; select fewer letters, or run 'pharos dlq resend' with --rate");
        }
        return plan.apply();
    }

    private Repair drop(Input input, LetterFilter filter) {
        if (input.has("ids") && !filter.isAll()) {
            throw ApiException.invalid("ids", "give either ids, or any of " + CONDITIONS);
        }
        return filter.isAll()
                ? new DeadLetterDrop(writer, input.path("group"), input.list("ids"))
                : new DeadLetterDrop(writer, input.path("group"), filter);
    }

    private static Repair previewed(Input input, Repair plan) {
        Long count = input.offset("count");
        if (count != null && count != plan.messages()) {
            throw AdminException.rejected(
                    "the dead letters have changed since the preview; give an end time, and try again");
        }
        return plan;
    }
}
