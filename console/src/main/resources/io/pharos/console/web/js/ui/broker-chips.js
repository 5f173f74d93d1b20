import { h } from "preact";
import { useSeesCluster } from "../api.js";
import { path } from "../router.js";
import { chips } from "./parts.js";

/** @param {{names: string[]}} props */
function BrokerChips({ names }) {
    const mayOpen = useSeesCluster();
    return chips(names, (name) => (mayOpen ? path`/brokers/${name}` : undefined));
}

/**
 * They are links only for a user that may open a broker's page.
 * @param {string[]} names
 */
export const brokerChips = (names) => h(BrokerChips, { names });
