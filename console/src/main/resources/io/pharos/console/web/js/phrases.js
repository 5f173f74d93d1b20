/**
 * Translates the English sentences of servers. Brokers of every release send them as text, so they are parsed here.
 *
 * A template has three kinds of slot, which its translation numbers from {0}:
 * - {name} is a word, such as a name, an address or a number, or a list of words. It is copied.
 * - {text} is anything, such as a command, a filter or the cause of a failure. It is copied.
 * - {phrase} is translated in turn, and copied if no template matches it.
 */
import { chinesePhrases } from "./chinese-phrases.js";
import { language } from "./preferences.js";

/** @typedef {{literals: string[], slots: string[], translation: string, isJoint: boolean}} Template */
/** @typedef {{text: string, cost: number, isTranslated: boolean}} Reading */

/** The cost of a template, and of each copied character. The cheapest reading of a sentence wins. */
const COST = { template: 1, name: 2, text: 4, unknown: 200 };

/** A template with so few letters, such as "{phrase} and {phrase}", applies only around a known phrase. */
const MAX_JOINT_LETTERS = 8;

/** The time to parse grows with the cube of this count, so a text with more stays as it is. */
const MAX_SEPARATORS = 50;

const SEPARATOR = /[,;:.] | and /;
const NAMES = /^\S+(, \S+)*$/;

/** @type {Template[]} */
const templates = Object.entries(chinesePhrases).map(([english, translation]) => {
    const parts = english.split(/\{(name|text|phrase)\}/);
    const literals = parts.filter((_, index) => index % 2 === 0);
    const slots = parts.filter((_, index) => index % 2 === 1);
    const letters = literals.join("").replace(/\W/g, "").length;
    return { literals, slots, translation, isJoint: slots.includes("phrase") && letters <= MAX_JOINT_LETTERS };
});

/**
 * Yields each way to divide a text among the slots between some literals.
 * @param {string} text
 * @param {string[]} literals
 * @returns {Generator<string[]>}
 */
function* divisions(text, [first, ...later]) {
    if (later.length === 0) {
        if (text === first) yield [];
    } else if (text.startsWith(first) && text.endsWith(later[later.length - 1])) {
        const rest = text.slice(first.length);
        if (later.length === 1) {
            if (rest.length > later[0].length) yield [rest.slice(0, rest.length - later[0].length)];
            return;
        }
        for (let end = rest.indexOf(later[0], 1); end >= 0; end = rest.indexOf(later[0], end + 1)) {
            for (const others of divisions(rest.slice(end), later)) yield [rest.slice(0, end), ...others];
        }
    }
}

/**
 * @param {string} text
 * @param {number} costPerCharacter
 * @returns {Reading}
 */
const copied = (text, costPerCharacter) => ({ text, cost: text.length * costPerCharacter, isTranslated: false });

/**
 * @param {string} text
 * @param {Template[]} candidates
 * @param {Map<string, Reading>} known the best readings of the parts so far
 * @returns {Reading}
 */
function read(text, candidates, known) {
    if (NAMES.test(text)) return copied(text, COST.unknown);
    let best = known.get(text);
    if (best) return best;
    best = copied(text, COST.unknown);
    for (const { literals, slots, translation, isJoint } of candidates) {
        for (const values of divisions(text, literals)) {
            if (values.some((value, index) => slots[index] === "name" && !NAMES.test(value))) continue;
            const parts = values.map((value, index) =>
                slots[index] === "phrase"
                    ? read(value, candidates, known)
                    : copied(value, slots[index] === "name" ? COST.name : COST.text),
            );
            // A joint beside an unknown phrase may be a part of that phrase.
            const isGuess = isJoint && parts.some((part, index) => slots[index] === "phrase" && !part.isTranslated);
            const ownCost = COST.template + (isGuess ? literals.join("").length * COST.unknown : 0);
            const cost = parts.reduce((sum, part) => sum + part.cost, ownCost);
            if (cost < best.cost && (!isJoint || parts.some((part) => part.isTranslated))) {
                const filled = translation.replace(/\{(\d)\}/g, (_, index) => parts[Number(index)].text);
                best = { text: filled, cost, isTranslated: true };
            }
        }
    }
    known.set(text, best);
    return best;
}

/**
 * A server's sentence in the user's language. The result is plain text, and unknown parts stay as they are.
 * @param {string} text
 */
export function localized(text) {
    if (language() === "en" || text.split(SEPARATOR).length > MAX_SEPARATORS) return text;
    const candidates = templates.filter(({ literals }) => literals.every((literal) => text.includes(literal)));
    return read(text, candidates, new Map()).text;
}
