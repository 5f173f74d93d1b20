/** Language and theme. They default to the browser's and are kept in its local storage. */

const systemDark = matchMedia("(prefers-color-scheme: dark)");

/** @type {Record<string, string>} */
const chosen = {};

/** @param {string} name */
function read(name) {
    try {
        return chosen[name] ?? localStorage.getItem(`pharos.${name}`);
    } catch {
        return null;
    }
}

export const language = () => ((read("language") ?? navigator.language).startsWith("zh") ? "zh-CN" : "en");

export const isDark = () => (read("theme") ?? (systemDark.matches ? "dark" : "light")) === "dark";

/**
 * @param {"language" | "theme"} name
 * @param {string} value
 */
export function prefer(name, value) {
    chosen[name] = value;
    try {
        localStorage.setItem(`pharos.${name}`, value);
    } catch {
        // With storage blocked, the choice lasts until the page is reloaded.
    }
    applyPreferences();
}

export function applyPreferences() {
    document.documentElement.lang = language();
    document.documentElement.dataset.theme = isDark() ? "dark" : "light";
    dispatchEvent(new Event("pharos:preferences"));
}

systemDark.addEventListener("change", applyPreferences);
