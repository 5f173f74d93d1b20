import { chinese } from "./chinese.js";
import { language } from "./preferences.js";

/**
 * Translates an English text and fills in {0}, {1} and so on. The type check fails for a text without a translation.
 * @param {keyof typeof chinese} text
 * @param {(string | number)[]} values
 */
export function t(text, ...values) {
    const template = language() === "en" ? text : chinese[text];
    return template.replace(/\{(\d)\}/g, (_, index) => String(values[Number(index)]));
}
