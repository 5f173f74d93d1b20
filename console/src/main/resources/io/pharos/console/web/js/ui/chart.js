import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { el } from "../dom.js";
import { dateTime, number } from "../format.js";
import { t } from "../i18n.js";
import { isDark, language } from "../preferences.js";

const HEIGHT = 170;
const MIN_SECONDS = 60;
const TICK_SECONDS = [5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800];
const AGE_SECONDS = [1, 2, ...TICK_SECONDS, ...[0.25, 0.5, 1, 2, 7, 30, 365].map((days) => days * 86_400)];

/** A longer time between the end of a point and the start of the next is drawn as a gap. */
const MAX_GAP_MILLIS = 1000;

/** @typedef {{label: string, color: string, value: (point: Api.Point) => number | null}} Series */

/**
 * @param {Api.Point[]} points
 * @param {Series[]} series
 * @returns {uPlot.AlignedData}
 */
function columns(points, series) {
    const all = points.flatMap((point, index) => {
        const gap =
            index > 0 && point.timeMillis - point.durationMillis - points[index - 1].timeMillis > MAX_GAP_MILLIS;
        const entry = { time: point.timeMillis, point };
        return gap ? [{ time: point.timeMillis - 1, point: null }, entry] : [entry];
    });
    return [
        all.map(({ time }) => time / 1000),
        ...series.map(({ value }) => all.map(({ point }) => point && value(point))),
    ];
}

/**
 * @param {uPlot} plot
 * @param {Api.Point[]} points
 */
function shadeIncomplete(plot, points) {
    const { left, top, height } = plot.bbox;
    /** @param {number} millis */
    const x = (millis) => Math.max(left, Math.round(plot.valToPos(millis / 1000, "x", true)));
    plot.ctx.save();
    plot.ctx.fillStyle = "#94a0b433";
    for (const { timeMillis, durationMillis } of points.filter(({ complete }) => !complete)) {
        const start = x(timeMillis - durationMillis);
        plot.ctx.fillRect(start, top, x(timeMillis) - start, height);
    }
    plot.ctx.restore();
}

/**
 * At least a minute. For a single sample, uPlot would choose a range of days.
 * @param {uPlot} plot
 * @returns {uPlot.Range.MinMax}
 */
function timeRange({ data: [times] }) {
    const end = times[times.length - 1] ?? Date.now() / 1000;
    return [Math.min(times[0] ?? end, end - MIN_SECONDS), end];
}

/**
 * @param {HTMLElement} host
 * @param {Series[]} series
 * @param {((value: number) => string) | undefined} format for an axis of seconds
 * @returns {uPlot.Options}
 */
function options(host, series, format) {
    const style = getComputedStyle(host);
    const axis = { stroke: style.color, font: `11px ${style.fontFamily}`, ticks: { show: false } };
    const compact = new Intl.NumberFormat(language(), { notation: "compact", maximumSignificantDigits: 3 });
    /** @param {number} seconds */
    const clock = (seconds) => dateTime(seconds * 1000).slice(11, 19);
    return {
        width: host.clientWidth,
        height: HEIGHT,
        padding: [8, 26, 0, 0],
        cursor: { y: false, drag: { x: false, y: false } },
        scales: {
            x: { range: timeRange },
            y: { range: (_, _min, max) => [0, Math.max(4, (max ?? 0) * 1.15)] },
        },
        axes: [
            {
                ...axis,
                size: 28,
                space: 70,
                incrs: TICK_SECONDS,
                grid: { show: false },
                values: (_, ticks, _axis, _space, step) => ticks.map((tick) => clock(tick).slice(0, step < 60 ? 8 : 5)),
            },
            {
                ...axis,
                size: format ? 76 : 46,
                ...(format && { incrs: AGE_SECONDS }),
                space: 34,
                grid: { stroke: style.borderTopColor, width: 1 },
                values: (_, ticks) => ticks.map((tick) => (format ?? compact.format)(tick)),
            },
        ],
        series: [
            { label: t("Time"), value: (_, seconds) => (seconds === null ? "–" : clock(seconds)) },
            ...series.map(({ label, color }) => ({
                label,
                stroke: color,
                fill: `${color}1f`,
                width: 2,
                points: { show: (/** @type {uPlot} */ plot) => plot.data[0].length === 1 },
                /** @type {uPlot.Series.Value} */
                value: (_, value, _series, index) =>
                    index === null ? "–" : value === null ? t("unknown") : (format ?? number)(value),
            })),
        ],
    };
}

/** @param {{title: string, points: Api.Point[], series: Series[], formatSeconds?: (value: number) => string}} props */
export function Chart({ title, points, series, formatSeconds }) {
    const shown = useRef(points);
    shown.current = points;
    const host = useRef(/** @type {HTMLElement | null} */ (null));
    const plot = useRef(/** @type {uPlot | null} */ (null));
    useEffect(() => {
        const element = host.current;
        if (!element) return;
        const created = new uPlot(
            {
                ...options(element, series, formatSeconds),
                hooks: { drawAxes: [(drawn) => shadeIncomplete(drawn, shown.current)] },
            },
            columns(points, series),
            element,
        );
        const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
        observer.observe(element);
        plot.current = created;
        return () => {
            observer.disconnect();
            created.destroy();
        };
    }, [isDark(), language()]);
    useEffect(() => plot.current?.setData(columns(points, series)), [points]);
    return el("div.chart", { ref: host, role: "img", "aria-label": title });
}
