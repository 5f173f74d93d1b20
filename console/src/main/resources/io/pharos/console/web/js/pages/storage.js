import { useResource } from "../api.js";
import { el } from "../dom.js";
import { bytes, dateTime, duration, none, number } from "../format.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { path } from "../router.js";
import { badge, card, page, stats } from "../ui/parts.js";
import { banner, loaded } from "../ui/states.js";
import { pagedTable } from "../ui/table.js";

const FOREVER_HOURS = 876000;

/** @param {number} hours */
function retention(hours) {
    if (hours >= FOREVER_HOURS) return t("Forever");
    return hours % 24 === 0 ? t("{0} d", number(hours / 24)) : t("{0} h", number(hours));
}

/** @param {Api.Tier} tier */
function backup({ backup: isOn, backupMillis }) {
    if (!isOn) return t("Off");
    return backupMillis === 0 ? none() : dateTime(backupMillis).slice(5, 16);
}

/**
 * @param {Api.Tier | null} tier
 * @returns {[label: string, value: Children][]}
 */
const tierFigures = (tier) =>
    tier
        ? [
              [t("Tiered storage"), bytes(tier.storedBytes)],
              [t("Upload lag"), duration(tier.lagMillis)],
              [t("Last backup"), backup(tier)],
          ]
        : [[t("Tiered storage"), t("Off")]];

/** @param {Api.TopicStorage} topic */
function topicType({ batched, localBytes, unpackedBytes }) {
    if (!batched) return t("Ordinary");
    return t("Batch, {0} times smaller", (localBytes === 0 ? 1 : unpackedBytes / localBytes).toFixed(1));
}

/** @param {Api.BrokerStorage} storage */
const topicTable = ({ topics, tier }) =>
    pagedTable(topics, [
        {
            title: t("Topic"),
            value: (topic) => topic.name,
            cell: ({ name }) => el("a", { href: path`/topics/${name}` }, name),
        },
        {
            title: t("Retention"),
            value: (topic) => topic.retentionHours,
            cell: (topic) => [
                retention(topic.retentionHours),
                " ",
                topic.inherited && badge("warn", t("Inherited reserve.time expires nothing")),
            ],
        },
        { title: t("Type"), cell: topicType },
        {
            title: t("Messages"),
            class: "number",
            value: (topic) => topic.messages,
            cell: ({ messages }) => number(messages),
        },
        {
            title: t("Local disk"),
            class: "number",
            value: (topic) => topic.localBytes,
            cell: ({ localBytes }) => bytes(localBytes),
        },
        {
            title: t("Tiered storage"),
            class: "number",
            value: (topic) => topic.tierBytes,
            cell: ({ tierBytes }) => (tier ? bytes(tierBytes) : none()),
        },
        {
            title: t("Messages only in tiered storage"),
            class: "number",
            value: (topic) => topic.tierOnlyMessages,
            cell: ({ tierOnlyMessages }) => (tier ? number(tierOnlyMessages) : none()),
        },
    ]);

/** @param {{broker: string, storage: Api.BrokerStorage}} status */
const brokerSection = ({ broker, storage }) =>
    el(
        "section.stack",
        { key: broker },
        el("h2", el("a", { href: path`/brokers/${broker}` }, broker)),
        !!storage.tier?.problem && banner("bad", t("Tiered storage has a problem"), localized(storage.tier.problem)),
        stats([
            [t("Retention"), retention(storage.retentionHours)],
            [t("Local disk"), bytes(storage.localBytes)],
            ...tierFigures(storage.tier),
        ]),
        storage.topics.length > 0 &&
            card(t("Largest topics"), storage.tier && el("span.muted", storage.tier.url), topicTable(storage)),
    );

export function StoragePage() {
    /** @type {Resource<Api.Storage>} */
    const resource = useResource("/storage", { intervalMillis: 15000 });
    return page(
        {
            title: t("Storage"),
            subtitle: t("Sizes in tiered storage are before its compression. Local sizes are estimates."),
        },
        loaded(resource, ({ brokers }) => brokers.map(brokerSection)),
    );
}
