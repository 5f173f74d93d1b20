import { h } from "preact";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { request, Session, useSeesCluster } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { isDark, language, prefer } from "../preferences.js";
import { navigate, segments } from "../router.js";
import { Dialog } from "./dialog.js";
import { icon } from "./icons.js";
import { Toast } from "./toast.js";
import { ChangeWarnings } from "./warnings.js";

/** The pages that need a right on the whole cluster. */
export const CLUSTER_SECTIONS = ["clients", "brokers", "storage", "users", "quotas"];

/** @returns {{name: import("./icons.js").IconName, href: string, key: string, label: string}[]} */
const allSections = () => [
    { name: "overview", href: "/", key: "o", label: t("Overview") },
    { name: "topics", href: "/topics", key: "t", label: t("Topics") },
    { name: "groups", href: "/groups", key: "g", label: t("Consumer groups") },
    { name: "messages", href: "/messages", key: "m", label: t("Messages") },
    { name: "clients", href: "/clients", key: "c", label: t("Clients") },
    { name: "brokers", href: "/brokers", key: "b", label: t("Brokers") },
    { name: "storage", href: "/storage", key: "s", label: t("Storage") },
    { name: "users", href: "/users", key: "u", label: t("Users") },
    { name: "quotas", href: "/quotas", key: "q", label: t("Quotas") },
];

/** @param {boolean} seesCluster */
const sections = (seesCluster) => allSections().filter(({ name }) => seesCluster || !CLUSTER_SECTIONS.includes(name));

/**
 * @param {boolean} seesCluster
 * @param {() => void} showHelp
 */
function listenForShortcuts(seesCluster, showHelp) {
    let previous = "";
    /** @param {KeyboardEvent} event */
    const listener = (event) => {
        const typing = event.target instanceof Element && event.target.closest("input, textarea, select, dialog");
        if (typing || event.ctrlKey || event.metaKey || event.altKey) return;
        const section = previous === "g" ? sections(seesCluster).find(({ key }) => key === event.key) : undefined;
        previous = section ? "" : event.key;
        if (section) {
            navigate(section.href);
        } else if (event.key === "?") {
            showHelp();
        } else if (event.key === "/") {
            event.preventDefault();
            const field =
                document.querySelector("main input[type=search]") ??
                document.querySelector("main input:not([type=checkbox])");
            if (field instanceof HTMLElement) field.focus();
        }
    };
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
}

/** @param {boolean} seesCluster */
function shortcutList(seesCluster) {
    const shortcuts = [
        ...sections(seesCluster).map(({ key, label }) => [label, "g", key]),
        [t("Search"), "/"],
        [t("Close"), "Esc"],
    ];
    return el(
        "div.dialog-body",
        shortcuts.map(([label, ...keys]) =>
            el(
                "div.row",
                el("span.grow", label),
                keys.map((key) => el("kbd", key)),
            ),
        ),
    );
}

/**
 * @param {import("./icons.js").IconName} name
 * @param {string} label
 * @param {() => void} onClick
 */
const setting = (name, label, onClick) =>
    el("button.nav-item", { type: "button", title: label, onClick }, icon(name), el("span", label));

export const brand = () =>
    el("div.brand", el("img", { src: new URL("../../logo.svg", import.meta.url).href, alt: "" }), el("span", "Pharos"));

export const preferenceButtons = () => [
    language() === "en"
        ? setting("language", "简体中文", () => prefer("language", "zh-CN"))
        : setting("language", "English", () => prefer("language", "en")),
    isDark()
        ? setting("sun", t("Light theme"), () => prefer("theme", "light"))
        : setting("moon", t("Dark theme"), () => prefer("theme", "dark")),
];

async function logout() {
    await request("DELETE", "/session");
    dispatchEvent(new Event("pharos:logged-out"));
}

/** @param {{children?: Children}} props */
export function Shell({ children }) {
    const user = useContext(Session);
    const seesCluster = useSeesCluster();
    const [help, setHelp] = useState(false);
    const main = useRef(/** @type {HTMLElement | null} */ (null));
    const [section = "overview", name] = segments();
    useLayoutEffect(() => listenForShortcuts(seesCluster, () => setHelp(true)), [seesCluster]);
    // A later effect would take the focus from a field that the user has already started to type in.
    useLayoutEffect(() => {
        main.current?.focus({ preventScroll: true });
        scrollTo(0, 0);
    }, [section, name]);
    const links = sections(seesCluster).map((item) =>
        el(
            "a.nav-item",
            { href: item.href, title: item.label, "aria-current": item.name === section ? "page" : null },
            icon(item.name),
            el("span", item.label),
        ),
    );
    return el(
        "div.shell",
        el(
            "aside.sidebar",
            brand(),
            el("nav", links),
            el(
                "div.settings",
                preferenceButtons(),
                setting("keyboard", t("Keyboard shortcuts"), () => setHelp(true)),
                user.name && !user.proxied && setting("logout", t("Log out"), logout),
                user.name &&
                    el(
                        "div.user",
                        `${user.name} · ${user.clusterUser ? t("own rights") : user.role === "viewer" ? t("viewer") : t("operator")}`,
                    ),
            ),
        ),
        el("main", { ref: main, tabIndex: -1 }, h(ChangeWarnings, null), children),
        help && h(Dialog, { title: t("Keyboard shortcuts"), onClose: () => setHelp(false) }, shortcutList(seesCluster)),
        h(Toast, null),
    );
}
