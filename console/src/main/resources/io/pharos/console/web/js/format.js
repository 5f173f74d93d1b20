import { el } from "./dom.js";
import { t } from "./i18n.js";
import { language } from "./preferences.js";

/** @param {number} value */
export const number = (value) => value.toLocaleString(language(), { maximumFractionDigits: 1 });

/**
 * Formats a value that may be unknown.
 * @template T
 * @param {T | null | undefined} value
 * @param {(value: T) => Children} format
 */
export const known = (value, format) =>
    value === null || value === undefined ? el("span.unknown", t("unknown")) : format(value);

/** @param {number | null | undefined} value */
export const count = (value) => known(value, number);

/** For a cell to which no value applies. */
export const none = () => el("span.muted", "–");

/** @param {number[]} values */
export const sum = (values) => values.reduce((total, value) => total + value, 0);

/** @param {number} size */
export function bytes(size) {
    const exponent = Math.min(4, Math.floor(Math.log2(Math.max(1, size)) / 10));
    const value = size / 1024 ** exponent;
    return `${exponent === 0 ? value : value.toFixed(1)} ${["B", "KiB", "MiB", "GiB", "TiB"][exponent]}`;
}

/** @param {number} millis */
export function duration(millis) {
    const seconds = Math.floor(millis / 1000);
    const minutes = Math.floor(seconds / 60);
    const hours = Math.floor(minutes / 60);
    if (hours >= 24) return t("{0}d {1}h", Math.floor(hours / 24), hours % 24);
    if (hours > 0) return t("{0}h {1}m", hours, minutes % 60);
    if (minutes > 0) return t("{0}m {1}s", minutes, seconds % 60);
    return t("{0}s", seconds > 0 ? seconds : "<1");
}

/**
 * The local time as 2026-01-31 08:00:00.000.
 * @param {string | number} time
 */
export function dateTime(time) {
    const date = new Date(time);
    if (Number.isNaN(date.getTime())) return String(time);
    const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
    return local.toISOString().replace("T", " ").replace("Z", "");
}

/**
 * Converts the value of a datetime-local input. The server reports what cannot be converted.
 * @param {string} local
 */
export const toInstant = (local) => (Number.isNaN(Date.parse(local)) ? local : new Date(local).toISOString());

/** @param {string | number} time */
export const toInputValue = (time) => dateTime(time).slice(0, 19).replace(" ", "T");
