import { h } from "preact";
import { el } from "../dom.js";
import { bytes, count, known, number } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { brokerChips } from "../ui/broker-chips.js";
import { action } from "../ui/dialog.js";
import { listing, listingTable, useListing } from "../ui/listing.js";
import { page, permissionBadge } from "../ui/parts.js";
import { emptyState } from "../ui/states.js";
import { CreateTopic } from "./topic-dialogs.js";

/** @returns {Column<Api.TopicSummary>[]} */
export const topicColumns = () => [
    { title: t("Name"), sort: "name", cell: ({ name }) => el("a.name", { href: path`/topics/${name}` }, name) },
    { title: t("Messages"), class: "number", sort: "messages", cell: ({ size }) => count(size?.messages) },
    { title: t("Size"), class: "number", sort: "bytes", cell: ({ size }) => known(size?.bytes, bytes) },
    { title: t("Read queues"), class: "number wide", sort: "readQueues", cell: (topic) => number(topic.readQueues) },
    { title: t("Write queues"), class: "number wide", sort: "writeQueues", cell: (topic) => number(topic.writeQueues) },
    {
        title: t("Permission"),
        class: "wide",
        cell: (topic) => el("span.chips", topic.permissions.map(permissionBadge)),
    },
    { title: t("Brokers"), class: "wide", cell: (topic) => brokerChips(topic.brokers) },
];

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
            render: ({ topics }) => listingTable(topics, topicColumns()),
        }),
    );
}
