import { h } from "preact";
import { request } from "../api.js";
import { el } from "../dom.js";
import { t } from "../i18n.js";
import { Form, field } from "../ui/form.js";
import { brand, preferenceButtons } from "../ui/shell.js";

/** @param {{onLogin: (user: Api.User) => void}} props */
export function Login({ onLogin }) {
    document.title = `${t("Log in")} · Pharos`;
    const form = h(
        Form,
        {
            onSubmit: async (values) => onLogin(await request("POST", "/session", values)),
            footer: (busy) => el("button.button.primary.grow", { type: "submit", "aria-busy": busy }, t("Log in")),
        },
        field({ name: "name", label: t("User name"), attributes: { autocomplete: "username", autofocus: true } }),
        field({
            name: "password",
            label: t("Password"),
            type: "password",
            attributes: { autocomplete: "current-password" },
        }),
    );
    return el(
        "div.login",
        brand(),
        el("div.card", el("div.dialog-header", el("h1", t("Log in to the console"))), form),
        el("div.row", preferenceButtons()),
    );
}
