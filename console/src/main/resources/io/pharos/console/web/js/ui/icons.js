import { el } from "../dom.js";

const CIRCLE = "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18z";

const PATHS = {
    overview: "M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z",
    topics: "m12 3 9 4.5-9 4.5-9-4.5zM3 12l9 4.5 9-4.5M3 16.5 12 21l9-4.5",
    groups: "M9 4a3.5 3.5 0 1 0 0 7 3.5 3.5 0 0 0 0-7zM2.5 20a6.5 6 0 0 1 13 0M16 4.2a3.5 3.5 0 0 1 0 6.6M18 14.6c2 .9 3.5 2.9 3.5 5.4",
    messages: "M4 5h16v12H10l-4 4v-4H4zM8 9.5h8M8 13h5",
    clients: "M5 5h14v10H5zM2.5 19h19",
    brokers: "M4 4h16v7H4zM4 13h16v7H4zM7.5 7.5h.5M7.5 16.5h.5",
    users: "M12 3 5 6v5.5c0 4.2 2.8 7.7 7 9.5 4.2-1.8 7-5.3 7-9.5V6zM9 12l2.2 2.2L15 10",
    quotas: "M4.5 18a9 9 0 1 1 15 0M12 14l4-5",
    storage: "M5 6a7 3 0 1 0 14 0A7 3 0 1 0 5 6v12a7 3 0 0 0 14 0V6M5 12a7 3 0 0 0 14 0",
    nameServer: `${CIRCLE}M15.5 8.5l-2 5-5 2 2-5z`,
    search: "M11 4a7 7 0 1 0 0 14 7 7 0 0 0 0-14zM16 16l4.5 4.5",
    plus: "M12 5v14M5 12h14",
    send: "M21 3 10.5 13.5M21 3l-6.5 18-4-7.5-7.5-4z",
    edit: "m4 20 1-4L16.5 4.5l3 3L8 19zM14 7l3 3",
    trash: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13",
    undo: "M4 4v6h6M4.5 10A8 8 0 1 1 5 16",
    play: "M7 5v14l12-7z",
    pause: "M8 5v14M16 5v14",
    drain: "M12 4v11M7.5 10.5 12 15l4.5-4.5M5 20h14",
    ok: `${CIRCLE}M8 12.5l3 3 5-6`,
    warning: "M12 4 2.5 20h19zM12 10v4.5M12 17.2v.3",
    info: `${CIRCLE}M12 11v5.5M12 7.7v.3`,
    close: "M6 6l12 12M18 6 6 18",
    chevron: "m9 6 6 6-6 6",
    sun: "M12 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM12 2v2M12 20v2M2 12h2M20 12h2M5 5l1.5 1.5M17.5 17.5 19 19M5 19l1.5-1.5M17.5 6.5 19 5",
    moon: "M20 14.5A8.5 8.5 0 0 1 9.5 4 8.5 8.5 0 1 0 20 14.5z",
    language: `${CIRCLE}M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18`,
    keyboard: "M3 6h18v12H3zM7 10h.3M11.8 10h.3M16.7 10h.3M8 14.5h8",
    logout: "M10 4H5v16h5M15 8l4 4-4 4M19 12H9",
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export const icon = (name) =>
    el("svg.icon", { viewBox: "0 0 24 24", "aria-hidden": true }, el("path", { d: PATHS[name] }));
