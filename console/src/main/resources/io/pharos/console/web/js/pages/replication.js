import { el } from "../dom.js";
import { bytes, known, none, number } from "../format.js";
import { t } from "../i18n.js";
import { localized } from "../phrases.js";
import { badge, card, meter } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { replicaStatus } from "./topology.js";

/** @param {{problem: string | null}} server */
const problemText = ({ problem }) => (problem ? localized(problem) : none());

/** @param {Api.Restart} restart */
function restartCard({ state, steps, detail }) {
    const done = steps.filter((step) => step.done).length;
    const status =
        state === "running"
            ? badge("info", t("Running"))
            : badge("bad", state === "failed" ? t("Failed") : t("Interrupted"));
    return card(
        t("Rolling restart"),
        status,
        el(
            "div.card-text",
            meter(done / steps.length, state === "running" ? "info" : "bad"),
            el("p", t("{0} of {1} servers restarted", done, steps.length)),
            el("p.mono.muted", detail),
        ),
    );
}

/** @param {Api.GroupReplica} replica */
function replicaState({ role, state, inSync, problem }) {
    if (state !== "up") return replicaStatus({ state });
    if (role === "master" && problem) return badge("warn", t("Problem"));
    return inSync === false || problem ? badge("warn", t("Not in sync")) : badge("ok", t("In sync"));
}

/** @param {Api.ReplicaGroup[]} groups */
const groupsCard = (groups) =>
    card(
        t("Replicas"),
        null,
        table(
            groups.flatMap((group) => group.replicas.map((replica) => ({ group, replica }))),
            [
                { title: t("Name"), class: "nowrap", cell: ({ group }) => group.name },
                {
                    title: t("Role"),
                    class: "nowrap",
                    cell: ({ replica }) => (replica.role === "master" ? t("Master") : t("Slave {0}", replica.id)),
                },
                { title: t("Address"), class: "nowrap", cell: ({ replica }) => el("span.mono", replica.address) },
                { title: t("Status"), cell: ({ replica }) => replicaState(replica) },
                { title: t("Election epoch"), class: "number", cell: ({ group }) => known(group.epoch, String) },
                { title: t("Problem"), cell: ({ replica }) => problemText(replica) },
            ],
        ),
    );

/** @param {Api.MirrorReplica} standby */
function standbyState({ role, problem }) {
    if (!role) return badge("bad", t("No response"));
    return problem ? badge("warn", t("Not in sync")) : badge("ok", t("Following"));
}

/** @param {Api.Mirror[]} mirrors */
const standbysCard = (mirrors) =>
    card(
        t("Standbys in the second region"),
        null,
        table(
            mirrors.flatMap((mirror) =>
                mirror.replicas
                    .filter((replica) => replica.region !== mirror.activeRegion)
                    .map((standby) => ({ mirror, standby })),
            ),
            [
                { title: t("Name"), class: "nowrap", cell: ({ mirror }) => mirror.broker },
                { title: t("Active region"), cell: ({ mirror }) => mirror.activeRegion ?? none() },
                { title: t("Standby region"), cell: ({ standby }) => standby.region ?? none() },
                { title: t("Address"), cell: ({ standby }) => el("span.mono", standby.address) },
                { title: t("Status"), cell: ({ standby }) => standbyState(standby) },
                {
                    title: t("Lag in seconds"),
                    class: "number",
                    cell: ({ standby }) => known(standby.lagSeconds, number),
                },
                { title: t("Lag in bytes"), class: "number", cell: ({ standby }) => known(standby.lagBytes, bytes) },
                { title: t("Problem"), cell: ({ standby }) => problemText(standby) },
            ],
        ),
    );

/** @param {Api.Controller} controller */
function controllerState({ role }) {
    if (role === "leader") return badge("ok", t("Leader"));
    if (role === "follower") return badge("plain", t("Follower"));
    return badge("bad", role === "failed" ? t("No response") : t("No leader"));
}

/** @param {Api.Controller[]} controllers */
const controllersCard = (controllers) =>
    card(
        t("Controllers"),
        null,
        table(controllers, [
            { title: t("Address"), cell: ({ address }) => el("span.mono", address) },
            { title: t("Status"), cell: controllerState },
            { title: t("Problem"), cell: problemText },
        ]),
    );

/**
 * An unfinished restart. A cluster without one shows nothing.
 * @param {Api.Replication | undefined} data
 */
export const restartProgress = (data) => data?.restart && data.restart.state !== "done" && restartCard(data.restart);

/**
 * The sync state sets, the standbys and the controllers. A cluster without replicas shows nothing.
 * @param {Api.Replication | undefined} data
 */
export const replicationCards = (data) =>
    data && [
        data.groups.length > 0 && groupsCard(data.groups),
        data.mirrors.length > 0 && standbysCard(data.mirrors),
        data.controllers.length > 0 && controllersCard(data.controllers),
    ];
