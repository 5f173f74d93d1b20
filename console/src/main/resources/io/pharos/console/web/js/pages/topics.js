import { h } from "preact";
import { el } from "../dom.js";
import { number } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { action } from "../ui/dialog.js";
import { listing, useListing } from "../ui/listing.js";
import { chips, page, permissionBadge } from "../ui/parts.js";
import { emptyState } from "../ui/states.js";
import { table } from "../ui/table.js";
import { CreateTopic } from "./topic-dialogs.js";

/** @param {Api.Topics} data */
const topicTable = ({ topics }) =>
    table(topics, [
        { title: t("Name"), cell: ({ name }) => el("a.name", { href: path`/topics/${name}` }, name) },
        { title: t("Read queues"), class: "number", cell: (topic) => number(topic.readQueues) },
        { title: t("Write queues"), class: "number", cell: (topic) => number(topic.writeQueues) },
        { title: t("Permission"), cell: (topic) => el("span.chips", topic.permissions.map(permissionBadge)) },
        { title: t("Brokers"), cell: (topic) => chips(topic.brokers, (name) => path`/brokers/${name}`) },
    ]);

export function Topics() {
    /** @type {Resource<Api.Topics>} */
    const resource = useListing("/topics");
    const create = action({
        label: t("Create topic"),
        icon: "plus",
        style: "primary",
        dialog: (onClose) => h(CreateTopic, { onClose }),
    });
    return page(
        { title: t("Topics"), actions: create },
        listing(resource, {
            search: t("Search topics"),
            showAll: t("Show system, retry and dead-letter topics"),
            empty: emptyState("topics", t("No topics yet"), t("Create a topic, then send a test message to it.")),
            render: topicTable,
        }),
    );
}
