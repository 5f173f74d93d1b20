import { h } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { asError, poll, request } from "../api.js";
import { el } from "../dom.js";
import { number } from "../format.js";
import { t } from "../i18n.js";
import { path } from "../router.js";
import { icon } from "../ui/icons.js";
import { card } from "../ui/parts.js";
import { emptyState, loaded } from "../ui/states.js";
import { MessageTable } from "./table.js";

const INTERVAL_MILLIS = 1000;
const MAX_ROWS = 200;

/**
 * The newest messages of a topic. It pauses when the user opens one.
 * @param {{topic: string}} props
 */
export function Tail({ topic }) {
    const [paused, setPaused] = useState(false);
    const [resource, setResource] = useState(/** @type {Resource<Api.Tail>} */ ({}));
    const positions = useRef({});
    useEffect(() => {
        if (paused) return;
        return poll(async (isActive) => {
            try {
                /** @type {Api.Tail} */
                const page = await request("POST", path`/topics/${topic}/tail`, { positions: positions.current });
                if (!isActive()) return;
                positions.current = page.positions;
                setResource(({ data }) => ({
                    data: {
                        ...page,
                        messages: [...page.messages, ...(data?.messages ?? [])].slice(0, MAX_ROWS),
                        skipped: page.skipped + (data?.skipped ?? 0),
                    },
                }));
            } catch (failure) {
                if (isActive()) setResource(({ data }) => ({ data, error: asError(failure) }));
            }
        }, INTERVAL_MILLIS);
    }, [topic, paused]);
    const toggle = el(
        "button.button.small",
        { type: "button", onClick: () => setPaused(!paused) },
        icon(paused ? "play" : "pause"),
        paused ? t("Resume") : t("Pause"),
    );
    return loaded(resource, ({ messages, skipped }) =>
        card(
            el("span.row", el(`span.dot.${paused ? "plain" : "ok.pulse"}`), paused ? t("Paused") : t("Live")),
            [skipped > 0 && el("span.muted", t("{0} skipped to keep up", number(skipped))), toggle],
            messages.length > 0
                ? h(MessageTable, { messages, onExpand: () => setPaused(true) })
                : emptyState(
                      "messages",
                      t("Waiting for messages"),
                      t("New messages appear here. Watching does not affect any consumer group."),
                  ),
        ),
    );
}
