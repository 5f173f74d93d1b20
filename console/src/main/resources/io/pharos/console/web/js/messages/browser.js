import { h } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { ApiError, refresh, useResource } from "../api.js";
import { el } from "../dom.js";
import { toInputValue, toInstant } from "../format.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { navigate, path, query, withQuery } from "../router.js";
import { FieldError, field, valuesOf } from "../ui/form.js";
import { icon } from "../ui/icons.js";
import { tabs } from "../ui/parts.js";
import { banner, emptyState, loaded } from "../ui/states.js";
import { Pager } from "./pager.js";
import { LIMIT, MessageTable } from "./table.js";
import { Tail } from "./tail.js";
import { Waits } from "./waits.js";

const DEFAULT_RANGE_MILLIS = 3_600_000;

/** The query fields of each kind of search. */
const FIELDS = { id: ["id"], key: ["key"], time: ["from", "to", "tag", "key", "property", "text"] };

/** @param {Record<string, string>} fields */
const urlOf = (fields) => withQuery(location.pathname, { topic: query("topic"), ...fields });

/** @param {keyof typeof FIELDS} by */
function inputs(by) {
    if (by === "id") return field({ name: "id", label: t("Message ID or offset ID"), initial: query("id") });
    if (by === "key")
        return field({
            name: "key",
            label: t("Key"),
            hint: t("A search key or an ordering key."),
            initial: query("key"),
        });
    /** @type {(name: string, label: string, time: string | number) => Children} */
    const timeField = (name, label, time) =>
        field({ name, label, type: "datetime-local", initial: time && toInputValue(time), attributes: { step: 1 } });
    return [
        timeField("from", t("From"), query("from") || Date.now() - DEFAULT_RANGE_MILLIS),
        timeField("to", t("To"), query("to")),
        field({ name: "tag", label: t("Tag"), initial: query("tag") }),
        field({ name: "key", label: t("Key"), initial: query("key") }),
        field({ name: "property", label: t("Property (NAME=VALUE)"), initial: query("property") }),
        field({ name: "text", label: t("Body contains"), initial: query("text") }),
    ];
}

/** @param {Api.Messages} found */
function results({ messages, failures, warnings = [] }) {
    const gaps = warnings.length > 0 && banner("warn", t("The search is incomplete"), ...warnings.map(localized));
    if (messages.length === 0) {
        const hint = t("Check the topic and the search. Expired messages cannot be found.");
        const title =
            gaps || failures.length > 0 ? t("No match in the part that was searched") : t("No matching message");
        return [gaps, el("div.card", emptyState("search", title, hint))];
    }
    return [
        gaps,
        el(
            "div.card",
            h(MessageTable, { messages, expanded: messages.length === 1 }),
            messages.length === LIMIT &&
                el("div.card-footer", t("Showing only {0}. To see all, search by time.", LIMIT)),
        ),
    ];
}

/** @param {{topic: string, by: keyof typeof FIELDS}} props */
function Search({ topic, by }) {
    const criteria = Object.fromEntries(FIELDS[by].map((name) => [name, query(name)]));
    const started = Object.values(criteria).some(Boolean);
    /** @type {Resource<Api.Messages>} */
    const resource = useResource(
        started && by !== "time" ? withQuery(path`/topics/${topic}/messages`, criteria) : null,
        {
            intervalMillis: 0,
        },
    );
    /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
    const onSubmit = (event) => {
        event.preventDefault();
        const values = valuesOf(event.currentTarget);
        const range = by === "time" && {
            from: toInstant(values.from) || new Date(0).toISOString(),
            to: toInstant(values.to),
        };
        const url = urlOf({ by, ...values, ...range });
        if (url === location.pathname + location.search) refresh();
        else navigate(url);
    };
    const form = useRef(/** @type {HTMLFormElement | null} */ (null));
    useEffect(() => {
        if (!started && by !== "time") form.current?.querySelector("input")?.focus();
    }, []);
    const atField = resource.error instanceof ApiError && FIELDS[by].includes(resource.error.field ?? "");
    return el(
        "div.stack",
        el(
            by === "time" ? "form.inline-form.compact" : "form.inline-form",
            { key: location.search, ref: form, onSubmit },
            h(FieldError.Provider, { value: resource.error }, inputs(by)),
            el("button.button.primary", { type: "submit" }, icon("search"), t("Find")),
        ),
        by === "key" && !!resource.data?.messages.length && h(Waits, { topic, sought: criteria.key }),
        started &&
            !atField &&
            (by === "time"
                ? h(Pager, { key: `${topic} ${location.search}`, topic, criteria })
                : loaded(resource, results)),
    );
}

/**
 * The live tail and the searches of one topic. Its state is in the URL.
 * @param {{topic: string}} props
 */
export function MessageBrowser({ topic }) {
    const by = query("by");
    const searching = by === "id" || by === "key" || by === "time";
    const modes = tabs(
        [
            [urlOf({}), t("Live tail"), !searching],
            [urlOf({ by: "id" }), t("By ID"), by === "id"],
            [urlOf({ by: "key" }), t("By key"), by === "key"],
            [urlOf({ by: "time" }), t("By time"), by === "time"],
        ],
        "segmented",
    );
    return el("div.stack", modes, searching ? h(Search, { key: by, topic, by }) : h(Tail, { topic }));
}
