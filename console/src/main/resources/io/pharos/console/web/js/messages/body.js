import { useMemo, useState } from "preact/hooks";
import { el } from "../dom.js";
import { bytes } from "../format.js";
import { t } from "../i18n.js";

const MAX_HEX_BYTES = 65_536;
const MAX_JSON_CHARS = 200_000;
const MAX_INDENT = 32;
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/** @param {Api.Message} message */
const bytesOf = ({ body, bodyEncoding }) =>
    bodyEncoding === "utf-8"
        ? new TextEncoder().encode(body)
        : Uint8Array.from(atob(body), (char) => char.charCodeAt(0));

/** @param {string} text */
function isJson(text) {
    try {
        JSON.parse(text);
        return true;
    } catch {
        return false;
    }
}

/**
 * Indents the tokens of valid JSON. Printing the parsed value would round 64-bit numbers.
 * @param {string} text
 */
function jsonView(text) {
    const tokens = text.match(JSON_TOKEN) ?? [];
    let depth = 0;
    const newline = () => `\n${"  ".repeat(Math.min(depth, MAX_INDENT))}`;
    return tokens.map((token, index) => {
        if ("{[".includes(token)) {
            depth++;
            return "}]".includes(tokens[index + 1]) ? token : token + newline();
        }
        if ("}]".includes(token)) {
            depth--;
            return "{[".includes(tokens[index - 1]) ? token : newline() + token;
        }
        if (token === ",") return token + newline();
        if (token === ":") return ": ";
        return el(
            `span.json-${tokens[index + 1] === ":" ? "key" : token.startsWith('"') ? "string" : "literal"}`,
            token,
        );
    });
}

/** @param {Uint8Array} data */
function hexView(data) {
    const lines = [];
    for (let start = 0; start < Math.min(data.length, MAX_HEX_BYTES); start += 16) {
        const row = [...data.subarray(start, start + 16)];
        const hex = row.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
        const text = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : ".")).join("");
        lines.push(`${start.toString(16).padStart(6, "0")}  ${hex.padEnd(47)}  ${text}`);
    }
    return lines.join("\n");
}

/** @param {{message: Api.Message, url: string}} props url shows the whole message */
export function Body({ message, url }) {
    const { body, bodyEncoding, bodyBytes, truncated } = message;
    const isText = bodyEncoding === "utf-8";
    const json = useMemo(() => isText && body.length <= MAX_JSON_CHARS && isJson(body), [body]);
    const [view, setView] = useState(json ? "json" : isText ? "text" : "hex");
    const content = useMemo(() => {
        if (view === "hex") return hexView(bytesOf(message));
        if (view === "json") return jsonView(body);
        return isText ? body : new TextDecoder().decode(bytesOf(message));
    }, [view, body]);
    /** @type {(name: string, label: string, disabled?: boolean) => Children} */
    const choice = (name, label, disabled) =>
        el("button", { type: "button", disabled, "aria-pressed": view === name, onClick: () => setView(name) }, label);
    return el(
        "div.message-body",
        el(
            "div.row",
            el("div.segmented", choice("text", t("Text")), choice("json", "JSON", !json), choice("hex", t("Hex"))),
            bodyEncoding === "compressed-base64" && el("span.muted", t("Compressed; it could not be decompressed.")),
            truncated && el("a", { href: url }, t("Truncated. Show all {0}", bytes(bodyBytes))),
            !truncated &&
                view === "hex" &&
                bodyBytes > MAX_HEX_BYTES &&
                el("span.muted", t("Showing the first {0}.", bytes(MAX_HEX_BYTES))),
        ),
        el(`pre.${view}`, { tabIndex: 0 }, content),
    );
}
