import { h } from "preact";
import { useState } from "preact/hooks";
import { useResource } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { MessageBrowser } from "../messages/browser.js";
import { navigate, query, withQuery } from "../router.js";
import { field, valuesOf } from "../ui/form.js";
import { chips, page } from "../ui/parts.js";
import { emptyState } from "../ui/states.js";
import { sendAction } from "./topic.js";

/** @param {string} topic */
const urlOf = (topic) => withQuery("/messages", { topic, by: query("by") });

/** @param {{topic: string}} props */
function TopicPicker({ topic }) {
    const [typed, setTyped] = useState("");
    /** @type {Resource<Api.Topics>} */
    const { data } = useResource(withQuery("/topics", { q: typed }), { intervalMillis: 0, keepPrevious: true });
    const names = data?.topics.map(({ name }) => name) ?? [];
    /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
    const onSubmit = (event) => {
        event.preventDefault();
        navigate(urlOf(valuesOf(event.currentTarget).topic.trim()));
    };
    const onInput = (/** @type {{currentTarget: HTMLInputElement}} */ event) => setTyped(event.currentTarget.value);
    return el(
        "div.stack",
        el(
            "form.inline-form",
            { onSubmit },
            field({ name: "topic", label: t("Topic"), initial: topic, attributes: { list: "topic-names", onInput } }),
            el(
                "datalist",
                { id: "topic-names" },
                names.map((value) => el("option", { value })),
            ),
            el("button.button", { type: "submit" }, t("Open")),
        ),
        !topic &&
            el(
                "div.card",
                emptyState(
                    "messages",
                    t("Choose a topic"),
                    t("Follow its newest messages, or find one by ID, key or time."),
                    chips(names, urlOf, 12),
                ),
            ),
    );
}

export function Messages() {
    const topic = query("topic");
    return page(
        { title: t("Messages"), actions: topic && sendAction(topic) },
        h(TopicPicker, { key: `picker ${topic}`, topic }),
        topic && h(MessageBrowser, { key: `browser ${topic}`, topic }),
    );
}
