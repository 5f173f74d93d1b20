import { createContext } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { t } from "./i18n.js";
import { PREFIX } from "./router.js";

export class ApiError extends Error {
    /**
     * @param {number} status 0 if there was no response
     * @param {string} message
     * @param {string | null} [field] the input at fault
     */
    constructor(status, message, field) {
        super(message);
        this.status = status;
        this.field = field;
    }
}

export const Session = createContext(/** @type {Api.User} */ ({ name: null, role: "viewer" }));

export const useIsOperator = () => useContext(Session).role === "operator";

/** Whether the user may see the whole cluster, and not only some topics and groups. */
export const SeesCluster = createContext(true);

export const useSeesCluster = () => useContext(SeesCluster);

/** @param {unknown} failure */
export const asError = (failure) => (failure instanceof Error ? failure : new Error(String(failure)));

let hasResponded = false;

/**
 * A proxy whose session has ended redirects or refuses a request itself. It signs people in only for a whole page.
 * @param {Response} response
 * @param {{error?: string} | null} result
 */
function followProxy(response, result) {
    const isRefused = response.type === "opaqueredirect" || (response.status === 401 && !result?.error);
    // A proxy that refuses every request would otherwise cause a loop.
    if (isRefused && hasResponded) location.reload();
    hasResponded ||= response.ok;
}

/**
 * @template T
 * @param {string} method
 * @param {string} path below /api
 * @param {object} [body]
 * @returns {Promise<T>}
 */
export async function request(method, path, body) {
    const response = await fetch(`${PREFIX}/api${path}`, {
        method,
        redirect: "manual",
        headers: { Accept: "application/json", "Content-Type": "application/json", "X-Requested-With": "pharos" },
        body: body && JSON.stringify(body),
    }).catch(() => {
        throw new ApiError(0, t("The console does not respond. Check that it is still running."));
    });
    const result = await response.json().catch(() => null);
    followProxy(response, result);
    if (response.status === 401) dispatchEvent(new Event("pharos:logged-out"));
    if (!response.ok || !result) {
        throw new ApiError(response.status, result?.error ?? `HTTP ${response.status}`, result?.field);
    }
    return result;
}

/**
 * Makes a change and refreshes all views, also after a failure, which may be partial.
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 * @returns {Promise<Api.Change>}
 */
export async function change(method, path, body) {
    try {
        /** @type {Api.Change} */
        const result = await request(method, path, body);
        if (result.warnings?.length) dispatchEvent(new CustomEvent("pharos:warnings", { detail: result.warnings }));
        return result;
    } finally {
        refresh();
    }
}

export const refresh = () => dispatchEvent(new Event("pharos:refresh"));

/**
 * Runs a task now and then repeatedly, but never in a hidden tab, so that a forgotten tab costs the cluster nothing.
 * @param {(isActive: () => boolean) => Promise<void>} task
 * @param {number} intervalMillis 0 to run it only after changes
 * @returns {() => void} stops it
 */
export function poll(task, intervalMillis) {
    let timer = 0;
    let latest = 0;
    const run = async () => {
        clearTimeout(timer);
        const current = ++latest;
        await task(() => current === latest);
        if (current === latest && intervalMillis > 0) timer = setTimeout(runIfVisible, intervalMillis);
    };
    const runIfVisible = () => intervalMillis > 0 && !document.hidden && run();
    addEventListener("pharos:refresh", run);
    document.addEventListener("visibilitychange", runIfVisible);
    run();
    return () => {
        latest++;
        clearTimeout(timer);
        removeEventListener("pharos:refresh", run);
        document.removeEventListener("visibilitychange", runIfVisible);
    };
}

/**
 * Loads a path and keeps it fresh.
 * @template T
 * @param {string | null} path null loads nothing
 * @param {{intervalMillis?: number, keepPrevious?: boolean}} [options] keepPrevious shows the last path's data while loading
 * @returns {Resource<T>}
 */
export function useResource(path, { intervalMillis = 3000, keepPrevious = false } = {}) {
    const [state, setState] = useState(/** @type {Resource<T> & {path?: string}} */ ({}));
    useEffect(() => {
        if (path === null) return;
        return poll(async (isActive) => {
            try {
                /** @type {T} */
                const data = await request("GET", path);
                if (isActive()) setState({ path, data });
            } catch (failure) {
                const gone = failure instanceof ApiError && failure.status === 404;
                if (!isActive()) return;
                setState((last) => ({
                    path,
                    data: last.path === path && !gone ? last.data : undefined,
                    error: asError(failure),
                }));
            }
        }, intervalMillis);
    }, [path, intervalMillis]);
    return state.path === path || keepPrevious ? state : {};
}
