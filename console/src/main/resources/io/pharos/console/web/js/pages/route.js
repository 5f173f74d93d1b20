import { useResource } from "../api.js";
import { el } from "../dom.js";
import { duration, known } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { badge, card } from "../ui/parts.js";
import { loaded } from "../ui/states.js";
import { table } from "../ui/table.js";

/** @param {string} word */
const words = (word) => word.replaceAll("_", " ");

/** @param {Api.RouteBroker} broker */
const producers = ({ queues, leftOut }) => [
    queues.writable ? badge("ok", t("Writable")) : badge("warn", t("Not writable")),
    leftOut && el("p.muted", leftOut),
    queues.stoppedBy.length > 0 && el("p.muted", t("Stopped by: {0}", queues.stoppedBy.map(words).join(", "))),
    queues.fences.map(({ reason }) => el("p.muted", t("Stop-write: {0}", reason))),
];

/** @param {Api.RouteBroker} broker */
const members = (broker) =>
    broker.members.map(({ id, address, state }) =>
        el(
            "div",
            id === 0 ? t("Master") : t("Slave {0}", id),
            " ",
            el("span.mono.muted", address),
            " ",
            state !== "live" && badge("warn", state),
        ),
    );

/** @param {Api.Explanation} explanation */
const details = ({ outcome, brokers, brokersLeftOut, left }) => [
    el("p.card-text", outcome.summary),
    brokers.length > 0 &&
        table(brokers, [
            {
                title: t("Broker"),
                cell: ({ brokerName }) => el("a.name", { href: path`/brokers/${brokerName}` }, brokerName),
            },
            { title: t("For producers"), cell: producers },
            { title: t("Read queues"), class: "number", cell: (broker) => broker.queues.read },
            { title: t("Write queues"), class: "number", cell: (broker) => broker.queues.write },
            { title: t("Replicas"), cell: members },
            {
                title: t("Last heartbeat"),
                cell: (broker) =>
                    broker.members.map(({ silentMillis }) =>
                        el(
                            "div",
                            known(silentMillis, (millis) => t("{0} ago", duration(millis))),
                        ),
                    ),
            },
        ]),
    brokersLeftOut > 0 && el("p.card-text", t("{0} more brokers are not shown.", brokersLeftOut)),
    left.map(({ brokerName, why, agoMillis }) =>
        el("p.card-text", t("{0} left the route {1} ago: {2}", brokerName, duration(agoMillis), words(why))),
    ),
];

/** @param {Api.Route["nameServers"][number]} view */
function nameServerCard({ nameServer, explanation }) {
    const title = [t("Name server"), " ", el("span.mono.muted", nameServer)];
    if (!explanation) {
        return card(
            title,
            null,
            el(
                "p.card-text",
                t("Apache RocketMQ's name server cannot explain routes. The Queues tab shows the brokers."),
            ),
        );
    }
    const found = explanation.outcome.result === "found";
    return card(
        title,
        found ? badge("ok", t("Clients get a route")) : badge("bad", t("No route")),
        details(explanation),
    );
}

/**
 * Why each name server gives clients the route that it does.
 * @param {{topic: string, quiet?: boolean}} props quiet shows nothing until there is an explanation
 */
export function Route({ topic, quiet }) {
    /** @type {Resource<Api.Route>} */
    const resource = useResource(path`/topics/${topic}/route`);
    if (quiet)
        return el("div.stack", resource.data?.nameServers.filter((view) => view.explanation).map(nameServerCard));
    return loaded(resource, ({ nameServers }) => nameServers.map(nameServerCard));
}
