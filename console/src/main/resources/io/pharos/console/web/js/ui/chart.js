import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { el } from "../dom.js";
import { dateTime, number } from "../format.js";
import { t } from "../i18n.js";
import { isDark, language } from "../preferences.js";

const HEIGHT = 170;
const MIN_SECONDS = 60;
const TICK_SECONDS = [5, 10, 15, 30, 60, 120, 300, 600];

/** Samples are taken only while a browser is open. A longer interval is drawn as a gap. */
const MAX_GAP_MILLIS = 15_000;

/** @typedef {{label: string, color: string, value: (sample: Api.Sample) => number | null}} Series */

/**
 * @param {Api.Sample[]} samples
 * @param {Series[]} series
 * @returns {uPlot.AlignedData}
 */
function columns(samples, series) {
    const points = samples.flatMap((sample, index) => {
        const gap = index > 0 && sample.timeMillis - samples[index - 1].timeMillis > MAX_GAP_MILLIS;
        const point = { time: sample.timeMillis, sample };
        return gap ? [{ time: sample.timeMillis - 1, sample: null }, point] : [point];
    });
    return [
        points.map(({ time }) => time / 1000),
        ...series.map(({ value }) => points.map(({ sample }) => sample && value(sample))),
    ];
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
 * @returns {uPlot.Options}
 */
function options(host, series) {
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
                values: (_, ticks) => ticks.map(clock),
            },
            {
                ...axis,
                size: 46,
                space: 34,
                grid: { stroke: style.borderTopColor, width: 1 },
                values: (_, ticks) => ticks.map((tick) => compact.format(tick)),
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
                    index === null ? "–" : value === null ? t("unknown") : number(value),
            })),
        ],
    };
}

/** @param {{title: string, samples: Api.Sample[], series: Series[]}} props */
export function Chart({ title, samples, series }) {
    const host = useRef(/** @type {HTMLElement | null} */ (null));
    const plot = useRef(/** @type {uPlot | null} */ (null));
    useEffect(() => {
        const element = host.current;
        if (!element) return;
        const created = new uPlot(options(element, series), columns(samples, series), element);
        const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
        observer.observe(element);
        plot.current = created;
        return () => {
            observer.disconnect();
            created.destroy();
        };
    }, [isDark(), language()]);
    useEffect(() => plot.current?.setData(columns(samples, series)), [samples]);
    return el("div.chart", { ref: host, role: "img", "aria-label": title });
}
