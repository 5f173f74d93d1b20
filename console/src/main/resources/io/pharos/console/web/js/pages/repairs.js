import { h } from "preact";
import { useState } from "preact/hooks";
import { ApiError, change, useResource } from "../api.js";
import { el } from "../dom.js";
import { number, sum, toInputValue, toInstant } from "../format.js";
import { t } from "../i18n.js";
import { Body } from "../messages/body.js";
import { messageUrl } from "../messages/links.js";
import { path, withQuery } from "../router.js";
import { action, formDialog } from "../ui/dialog.js";
import { field } from "../ui/form.js";
import { banner, loading } from "../ui/states.js";
import { pagedTable } from "../ui/table.js";
import { toast } from "../ui/toast.js";
import { newOffsets } from "./reset.js";

const HOUR_MILLIS = 3_600_000;

/** @param {Api.Effect[]} effects */
function effectTable(effects) {
    /** @type {Column<Api.Effect>} */
    const last = effects.some(({ id }) => id !== null)
        ? { title: t("Message ID"), cell: ({ id }) => el("span.mono", id) }
        : { title: t("Messages"), class: "number", cell: ({ messages }) => number(messages) };
    return el(
        "div.card.preview",
        pagedTable(effects, [
            { title: t("Broker"), cell: (effect) => effect.broker },
            { title: t("Queue"), class: "number", cell: (effect) => effect.queueId },
            { title: t("Offset"), class: "number", cell: (effect) => number(effect.from) },
            last,
        ]),
    );
}

/**
 * @typedef {object} RepairProps
 * @property {string} title also the label of the button that applies it
 * @property {string} target the path that a GET previews and a POST applies
 * @property {Record<string, string | number | undefined>} fields
 * @property {(messages: string) => string} summary
 * @property {(effects: Api.Effect[], values: FormValues) => object} [confirm] further fields for the POST; may throw
 * @property {string} done
 * @property {(values: FormValues) => void} [onInput]
 * @property {() => void} onClose
 * @property {Children} [children]
 */

/**
 * Applies a change only after its preview has been shown. The preview does not refresh, so it is what the user confirms.
 * @param {RepairProps} props
 */
export function Repair({ title, target, fields, summary, confirm, done, onInput, onClose, children }) {
    /** @type {Resource<{preview: Api.Effect[], topicId?: string, messages?: Api.Message[]}>} */
    const { data, error } = useResource(withQuery(target, fields), { intervalMillis: 0 });
    /** @param {FormValues} values */
    const onSubmit = async (values) => {
        await change("POST", target, { ...fields, topicId: data?.topicId, ...confirm?.(data?.preview ?? [], values) });
        toast(done);
    };
    const preview = data && [
        banner("warn", summary(number(sum(data.preview.map(({ messages }) => messages))))),
        effectTable(data.preview),
        data.messages?.map((message) => h(Body, { message, url: messageUrl(message.topic, message.offsetId) })),
    ];
    return formDialog(
        { title, submit: title, danger: true, disabled: !data || !!error, onSubmit, onInput, onClose },
        children,
        error ? banner("bad", error.message) : (preview ?? loading()),
    );
}

/** @param {{topic: string, onClose: () => void}} props */
function PurgeTopic({ topic, onClose }) {
    const [values, setValues] = useState(
        /** @type {FormValues} */ ({ extent: "all", before: toInputValue(Date.now() - HOUR_MILLIS) }),
    );
    const byTime = values.extent === "time";
    /** @type {RepairProps["confirm"]} */
    const confirm = (effects, typed) => {
        if (typed.name !== topic) throw new ApiError(400, t("Type {0} to confirm.", topic), "name");
        return { previewed: newOffsets(effects) };
    };
    const extents = { all: t("All messages"), time: t("Those stored before a time") };
    return h(
        Repair,
        {
            title: t("Purge"),
            target: path`/topics/${topic}/purge`,
            // A time that is not complete must not mean "all".
            fields: byTime ? { before: toInstant(values.before) || "incomplete" } : {},
            summary: (messages) => t("Messages removed for all groups: {0}. Settings and rights stay.", messages),
            confirm,
            done: t("Purged {0}", topic),
            onInput: (typed) => setValues({ ...values, ...typed }),
            onClose,
        },
        field({ name: "extent", label: t("Messages"), options: extents, initial: values.extent }),
        byTime &&
            field({
                name: "before",
                label: t("Local time"),
                type: "datetime-local",
                initial: values.before,
                attributes: { step: 1 },
            }),
        field({ name: "name", label: t("Name"), hint: t("Type {0} to confirm.", topic) }),
    );
}

/** @param {string} topic */
export const purgeAction = (topic) =>
    action({ label: t("Purge"), dialog: (onClose) => h(PurgeTopic, { topic, onClose }) });

/** @param {{group: string, topics: string[], onClose: () => void}} props */
function ForgetTopic({ group, topics, onClose }) {
    const [topic, setTopic] = useState(topics[0]);
    const options = Object.fromEntries(topics.map((name) => [name, name]));
    return h(
        Repair,
        {
            title: t("Forget topic"),
            target: path`/groups/${group}/forget`,
            fields: { topic },
            summary: (messages) => t("The group loses its offsets here. Unconsumed messages: {0}.", messages),
            done: t("{0} has forgotten {1}", group, topic ?? ""),
            onInput: (typed) => setTopic(typed.topic),
            onClose,
        },
        field({ name: "topic", label: t("Topic"), options, initial: topic }),
    );
}

/**
 * @param {string} group
 * @param {string[]} topics
 */
export const forgetAction = (group, topics) =>
    action({ label: t("Forget topic"), dialog: (onClose) => h(ForgetTopic, { group, topics, onClose }) });

/**
 * @param {string} group
 * @param {Api.Queue | Api.BlockedKey} queue
 * @param {number} [offset] of the message, unless it is the oldest
 */
export const skipAction = (group, { topic, broker, queueId }, offset) =>
    action({
        label: t("Skip"),
        style: "small",
        dialog: (onClose) =>
            h(Repair, {
                title: t("Skip message"),
                target: path`/groups/${group}/skip`,
                fields: {
                    topic,
                    broker,
                    queueId: String(queueId),
                    ...(offset !== undefined && { offset: `${offset}` }),
                },
                summary: () => t("This message becomes a dead letter. Later ones that were already pulled may repeat."),
                confirm: (effects) => ({ offset: effects[0]?.from, id: effects[0]?.id }),
                done: t("Skipped the message"),
                onClose,
            }),
    });

/**
 * @param {string} group
 * @param {string} id
 */
export const dropAction = (group, id) =>
    action({
        label: t("Drop"),
        style: "small",
        dialog: (onClose) =>
            h(Repair, {
                title: t("Drop dead letter"),
                target: path`/groups/${group}/dead-letters/drop`,
                fields: { ids: id },
                summary: () => t("This dead letter can no longer be listed or resent."),
                done: t("Dropped the dead letter"),
                onClose,
            }),
    });
