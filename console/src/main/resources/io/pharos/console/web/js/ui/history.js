/** The charts of the last hours. Their range is in the URL. */
import { h } from "preact";
import { useResource } from "../api.js";
import { el } from "../dom.js";
import { duration } from "../format.js";
import { t } from "../i18n.js";
import { query, updateQuery, withQuery } from "../router.js";
import { Chart } from "./chart.js";
import { card } from "./parts.js";
import { banner, incomplete } from "./states.js";

const DEFAULT_MINUTES = "60";

/** @typedef {{title: string, unit: string, series: import("./chart.js").Series[], formatSeconds?: (value: number) => string}} ChartSpec */

/** @type {(label: string, color: string, value: (point: Api.Point) => number | null) => import("./chart.js").Series} */
const line = (label, color, value) => ({ label, color, value });

export const produced = () => line(t("Produced"), "#4f7cff", (point) => point.producedPerSecond);
/** A consumer that fetches ahead receives more than it finishes, so this can look healthy while the lag grows. */
export const delivered = () => line(t("Delivered"), "#94a3b8", (point) => point.deliveredPerSecond);
export const consumed = () => line(t("Consumed"), "#14b8a6", (point) => point.consumedPerSecond);

/** @type {(...series: import("./chart.js").Series[]) => ChartSpec} */
export const rateChart = (...series) => ({ title: t("Throughput"), unit: t("msg/s"), series });

/** @returns {ChartSpec} */
export const lagChart = () => ({
    title: t("Consumer lag"),
    unit: t("messages"),
    series: [line(t("Lag"), "#f59e0b", (point) => point.lag)],
});

/** @returns {ChartSpec} */
export const ageChart = () => ({
    title: t("Oldest unconsumed message"),
    unit: "",
    series: [line(t("Age"), "#a855f7", (point) => point.ageMillis / 1000)],
    formatSeconds: (seconds) => (seconds === 0 ? "0" : duration(seconds * 1000)),
});

/**
 * @param {boolean} knowsRetries false if a member retries without reporting it, so that the line would be too low
 * @returns {ChartSpec}
 */
export const failureChart = (knowsRetries = true) => ({
    title: t("Retries and dead letters"),
    unit: t("per minute"),
    series: [
        line(t("Retries"), "#f59e0b", ({ retriesPerSecond }) =>
            knowsRetries || retriesPerSecond > 0 ? retriesPerSecond * 60 : null,
        ),
        line(t("Dead letters"), "#ef4444", (point) => point.deadLettersPerSecond * 60),
    ],
});

/**
 * @param {string} path
 * @returns {Resource<Api.History>}
 */
export const useHistory = (path) =>
    useResource(withQuery(path, { minutes: query("minutes") }), { intervalMillis: 5000, keepPrevious: true });

export function rangePicker() {
    const chosen = query("minutes") || DEFAULT_MINUTES;
    const ranges = { 15: t("{0} min", 15), 60: t("{0} h", 1), 360: t("{0} h", 6) };
    return el(
        "div.segmented",
        { role: "group", "aria-label": t("Time range") },
        Object.entries(ranges).map(([minutes, label]) =>
            el(
                "button",
                { type: "button", "aria-pressed": minutes === chosen, onClick: () => updateQuery({ minutes }) },
                label,
            ),
        ),
    );
}

/**
 * @param {Api.Point[]} points
 * @param {ChartSpec[]} specs
 */
export const charts = (points, specs) => [
    el(
        "div.columns",
        specs.map(({ unit, ...spec }) =>
            card(
                spec.title,
                el("span.muted", unit),
                el("div.chart-frame", h(Chart, { key: `${spec.title} ${spec.series.length}`, points, ...spec })),
            ),
        ),
    ),
    points.some(({ complete }) => !complete) &&
        el("p.muted", t("Shaded times lack the figures of a broker, so their values may be too low.")),
];

/** @param {{path: string, specs: ChartSpec[], note?: Children}} props */
export function History({ path, specs, note }) {
    const { data, error } = useHistory(path);
    const isWaiting = data?.points.length === 0 && data.failures.length === 0;
    return el(
        "div.stack",
        el(
            "div.row",
            rangePicker(),
            el("span.muted", isWaiting ? t("The first point follows in a few seconds.") : note),
        ),
        error && banner("bad", t("Could not load this view"), error.message),
        incomplete(data?.failures),
        charts(data?.points ?? [], specs),
    );
}
