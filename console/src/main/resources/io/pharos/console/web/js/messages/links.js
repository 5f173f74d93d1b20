import { el } from "../dom.js";
import { path, withQuery } from "../router.js";

/**
 * @param {string} topic
 * @param {string} id
 */
export const messageUrl = (topic, id) => withQuery("/messages", { topic, by: "id", id });

/**
 * @param {string} topic
 * @param {string} id
 */
export const messageLink = (topic, id) => el("a.mono", { href: messageUrl(topic, id) }, id);

/** @param {string} group */
export const groupLink = (group) => el("a.name", { href: path`/groups/${group}` }, group);
