import { h, render } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { ApiError, request, SeesCluster, Session, useResource } from "./api.js";
import { t } from "./i18n.js";
import { Broker } from "./pages/broker.js";
import { Brokers } from "./pages/brokers.js";
import { Clients } from "./pages/clients.js";
import { Group } from "./pages/group.js";
import { Groups } from "./pages/groups.js";
import { Login } from "./pages/login.js";
import { Messages } from "./pages/messages.js";
import { Overview } from "./pages/overview.js";
import { Quotas } from "./pages/quotas.js";
import { StoragePage } from "./pages/storage.js";
import { TeamOverview } from "./pages/team-overview.js";
import { Topic } from "./pages/topic.js";
import { Topics } from "./pages/topics.js";
import { User } from "./pages/user.js";
import { Users } from "./pages/users.js";
import { applyPreferences } from "./preferences.js";
import { followLink, segments } from "./router.js";
import { CLUSTER_SECTIONS, Shell } from "./ui/shell.js";
import { emptyState, errorState, loading } from "./ui/states.js";

/** @param {boolean} seesCluster */
function page(seesCluster) {
    const [section, name, tab] = segments();
    if (!seesCluster && CLUSTER_SECTIONS.includes(section)) {
        return emptyState("users", t("No access"), t("This page needs the right Get on the cluster."));
    }
    switch (section) {
        case "topics":
            return name ? h(Topic, { key: name, name, tab }) : h(Topics, null);
        case "groups":
            return name ? h(Group, { key: name, name, tab }) : h(Groups, null);
        case "brokers":
            return name ? h(Broker, { key: name, name, tab }) : h(Brokers, null);
        case "users":
            return name ? h(User, { key: name, name }) : h(Users, null);
        case "clients":
            return h(Clients, null);
        case "quotas":
            return h(Quotas, null);
        case "storage":
            return h(StoragePage, null);
        case "messages":
            return h(Messages, null);
        default:
            return h(seesCluster ? Overview : TeamOverview, null);
    }
}

/** @param {{user: Api.User}} props */
function SignedIn({ user }) {
    /** @type {Resource<{cluster: boolean}>} */
    const { data, error } = useResource(user.clusterUser ? "/access" : null, { intervalMillis: 60_000 });
    const seesCluster = !user.clusterUser || data?.cluster === true;
    const content = !user.clusterUser || data ? page(seesCluster) : error ? errorState(error) : loading();
    return h(
        Session.Provider,
        { value: user },
        h(SeesCluster.Provider, { value: seesCluster }, h(Shell, null, content)),
    );
}

/** @param {{initialUser: Api.User | null}} props */
function App({ initialUser }) {
    const [user, setUser] = useState(initialUser);
    const [, setRevision] = useState(0);
    useLayoutEffect(() => {
        const rerender = () => setRevision((revision) => revision + 1);
        addEventListener("popstate", rerender);
        addEventListener("pharos:preferences", rerender);
        addEventListener("pharos:logged-out", () => setUser(null));
        addEventListener("click", followLink);
    }, []);
    return user ? h(SignedIn, { user }) : h(Login, { onLogin: setUser });
}

applyPreferences();
request("GET", "/session").then(
    (user) => render(h(App, { initialUser: user }), document.body),
    (error) =>
        render(
            error instanceof ApiError && error.status === 401 ? h(App, { initialUser: null }) : errorState(error),
            document.body,
        ),
);
