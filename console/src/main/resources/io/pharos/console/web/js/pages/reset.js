import { h } from "preact";
import { useState } from "preact/hooks";
import { ApiError, change, useResource } from "../api.js";
import { el } from "../dom.js";
import { none, number, sum, toInputValue, toInstant } from "../format.js";
import { t } from "../i18n.js";
import { path, withQuery } from "../router.js";
import { formDialog } from "../ui/dialog.js";
import { FieldError, field } from "../ui/form.js";
import { banner, incomplete, loading } from "../ui/states.js";
import { pagedTable } from "../ui/table.js";
import { toast } from "../ui/toast.js";

const HOUR_MILLIS = 3_600_000;

/** @param {Api.Move[]} moves */
function preview(moves) {
    const redelivered = sum(moves.map((move) => move.redelivered));
    const skipped = sum(moves.map((move) => move.skipped));
    return [
        banner(
            skipped > 0 ? "warn" : "info",
            t("Messages redelivered: {0}. Messages skipped: {1}.", number(redelivered), number(skipped)),
        ),
        el(
            "div.card.preview",
            pagedTable(moves, [
                { title: t("Broker"), cell: (move) => move.broker },
                { title: t("Queue"), class: "number", cell: (move) => move.queueId },
                { title: t("Offset"), class: "number", cell: ({ from }) => (from === null ? none() : number(from)) },
                { title: t("New offset"), class: "number", cell: (move) => number(move.to) },
                { title: t("Redelivered"), class: "number", cell: (move) => number(move.redelivered) },
                { title: t("Skipped"), class: "number", cell: (move) => number(move.skipped) },
            ]),
        ),
    ];
}

/** @param {{broker: string, to: number}[]} moves */
export function newOffsets(moves) {
    const brokers = [...new Set(moves.map((move) => move.broker))];
    return Object.fromEntries(
        brokers.map((name) => [name, moves.filter((move) => move.broker === name).map((move) => move.to)]),
    );
}

/**
 * Applies a reset only after its preview has been shown.
 * @param {{group: string, topics: string[], queue?: Api.Queue, onClose: () => void}} props queue limits it to that one
 */
export function ResetOffsets({ group, topics, queue, onClose }) {
    const [values, setValues] = useState(
        /** @type {FormValues} */ ({
            topic: topics.find((topic) => !topic.startsWith("%RETRY%")) ?? topics[0],
            position: queue ? "offset" : "earliest",
            offset: String(queue?.offset ?? 0),
            to: toInputValue(Date.now() - HOUR_MILLIS),
        }),
    );
    const target = path`/groups/${group}/reset`;
    const to = values.position === "time" ? toInstant(values.to) : values.position;
    const fields = {
        topic: values.topic,
        ...(queue && { broker: queue.broker, queueId: String(queue.queueId) }),
        ...(to === "offset" ? { offset: values.offset } : { to }),
    };
    /** @type {Resource<{preview: Api.Move[], failures: Api.Outcome[]}>} */
    const { data, error } = useResource(withQuery(target, fields));
    const onSubmit = async () => {
        await change("POST", target, { ...fields, previewed: newOffsets(data?.preview ?? []) });
        toast(t("Reset the offsets of {0}", group));
    };
    const positions = {
        earliest: t("The oldest message"),
        latest: t("The end: skip everything"),
        time: t("A point in time"),
        ...(queue && { offset: t("An offset") }),
    };
    const problem = error && !(error instanceof ApiError && error.field) && banner("bad", error.message);
    return formDialog(
        {
            title: t("Reset offsets"),
            submit: t("Apply reset"),
            danger: true,
            disabled: !data || !!error,
            onSubmit,
            onInput: (typed) => setValues({ ...values, ...typed }),
            onClose,
        },
        h(
            FieldError.Provider,
            { value: error },
            el(
                "div.columns",
                field({
                    name: "topic",
                    label: t("Topic"),
                    options: Object.fromEntries(topics.map((name) => [name, name])),
                    initial: values.topic,
                }),
                field({ name: "position", label: t("Resume at"), options: positions, initial: values.position }),
            ),
            values.position === "offset" && field({ name: "offset", label: t("New offset"), initial: values.offset }),
            values.position === "time" &&
                field({
                    name: "to",
                    label: t("Local time"),
                    type: "datetime-local",
                    initial: values.to,
                    attributes: { step: 1 },
                }),
        ),
        incomplete(data?.failures),
        error ? problem : data ? preview(data.preview) : loading(),
    );
}
