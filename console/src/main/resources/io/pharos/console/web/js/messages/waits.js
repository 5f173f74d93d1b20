import { useResource } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { path, withQuery } from "../router.js";
import { card } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { groupLink, messageLink } from "./links.js";

/**
 * The messages with a key that wait for another message. A failure shows nothing, because each row's timeline reports it.
 * @param {{topic: string, sought: string}} props
 */
export function Waits({ topic, sought }) {
    /** @type {Resource<Api.Traces>} */
    const { data } = useResource(withQuery(path`/topics/${topic}/trace`, { key: sought }), { intervalMillis: 0 });
    const rows = (data?.traces ?? []).flatMap(({ id, steps }) =>
        steps.flatMap(({ group, detail, waitsFor }) => (group && waitsFor ? [{ id, group, detail, waitsFor }] : [])),
    );
    if (rows.length === 0) return null;
    return el(
        "div.waits",
        card(
            t("Messages that wait for another one"),
            null,
            table(rows, [
                { title: t("Message ID"), class: "wide", cell: ({ id }) => messageLink(topic, id) },
                { title: t("Consumer group"), cell: ({ group }) => groupLink(group) },
                { title: t("Blocked by"), cell: ({ waitsFor }) => messageLink(topic, waitsFor) },
                { title: t("Details"), class: "wide prose", cell: ({ detail }) => localized(detail) },
            ]),
        ),
    );
}
